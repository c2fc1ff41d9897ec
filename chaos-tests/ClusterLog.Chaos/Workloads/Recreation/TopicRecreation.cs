using ClusterLog.Checking.Histories;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Workloads.Recreation;

/// <summary>
/// Creates, grows and deletes a topic again and again under <see cref="SurvivingClients"/>, and re-creates a compacted topic under a
/// client that gets keys. Each lifetime goes to the history as a <see cref="Generation"/>.
/// </summary>
internal sealed class TopicRecreation
{
    private const int RecordsPerPhase = 100;
    private const int PartitionsMax = 4;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    // Counts from the end of the faults, because a storm can last longer on a busy machine. A record that takes longer was skipped.
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromMinutes(2);

    // What a client may be told while it, or the broker that it asks, still knows the previous generation.
    private static readonly ErrorCode[] Stale = [ErrorCode.UnknownTopic, ErrorCode.UnknownPartition];

    private readonly RunContext _run;
    private readonly ClusterLogClient _admin;
    private readonly ClusterLogClient _getter;

    private TopicRecreation(RunContext run, ClusterLogClient admin, ClusterLogClient getter) =>
        (_run, _admin, _getter) = (run, admin, getter);

    private CancellationToken Finishing { get; init; }

    private string Topic => $"{_run.Name}.recreated";

    private string Table => $"{_run.Name}.recreated-table";

    public static async Task RunAsync(RunContext run, CancellationToken finishing, CancellationToken cancellationToken)
    {
        await using var admin = run.NewClient("re-creation", RequestTimeout);
        await using var getter = run.NewClient("survivor-getter", RequestTimeout);
        var recreation = new TopicRecreation(run, admin, getter) { Finishing = finishing };
        await using var clients = new SurvivingClients(run, recreation.Topic);
        for (var number = 1; !finishing.IsCancellationRequested; number++)
        {
            var invoked = run.History.Now();
            var generation = await recreation.RunGenerationAsync(number, clients, cancellationToken);
            run.History.Write(RunFunctions.Generation, null, Outcome.Ok, generation, invoked);
        }
    }

    private async Task<Generation> RunGenerationAsync(int number, SurvivingClients clients, CancellationToken cancellationToken)
    {
        var options = new CreateTopicOptions { Partitions = 1 + (number % (PartitionsMax - 1)) };
        var compact = new Dictionary<string, string> { [TopicSetting.Cleanup] = "compact" };
        await RecreateAsync(Table, options with { Config = compact }, cancellationToken);
        await RecreateAsync(Topic, options with { Config = Load.AgeRetention }, cancellationToken);

        // Every other generation at once outgrows the previous one, so that a stale offset is in range and raises no error.
        var burst = number % 2 == 0 ? 10 * RecordsPerPhase : 0;
        clients.Begin(burst);
        await SubscribeAsync(cancellationToken);
        var (ownKey, previousKey) = await UseTableAsync(number, cancellationToken);
        await WaitAsync(() => clients.Acknowledged().Length >= burst + RecordsPerPhase, cancellationToken);
        await TopicGrowth.ResizeAsync(_run, _admin, Topic, PartitionsMax, cancellationToken);
        var before = clients.Acknowledged().Length;
        await WaitAsync(() => clients.Acknowledged().Length >= before + RecordsPerPhase, cancellationToken);

        var acknowledged = clients.Acknowledged();
        await WaitAsync(() => clients.Received().Values.All(values => !acknowledged.Except(values).Any()), cancellationToken);
        return new Generation(number, acknowledged, await ReadAllAsync(cancellationToken), clients.Received(), ownKey, previousKey);
    }

    private async Task RecreateAsync(string topic, CreateTopicOptions options, CancellationToken cancellationToken)
    {
        await ChangeAsync(() => _admin.Admin.DeleteTopicAsync(topic, cancellationToken), ErrorCode.UnknownTopic, cancellationToken);
        await ChangeAsync(
            () => _admin.Admin.CreateTopicAsync(topic, options, cancellationToken), ErrorCode.TopicAlreadyExists, cancellationToken);
    }

    private Task SubscribeAsync(CancellationToken cancellationToken)
    {
        var settings = new Dictionary<string, string>(QueueWork.Options.Settings!) { [SubscriptionSetting.FailuresMax] = "0" };
        return ChangeAsync(
            () => _admin.Admin.CreateSubscriptionAsync(Topic, Topic, new SubscriptionOptions { Settings = settings }, cancellationToken),
            ErrorCode.SubscriptionAlreadyExists,
            cancellationToken);
    }

    private async Task ChangeAsync(Func<Task> change, ErrorCode whenDone, CancellationToken cancellationToken)
    {
        try
        {
            await _run.RetryAsync(change, cancellationToken, [.. Stale.Except([whenDone]), ErrorCode.InvalidReplicaCount]);
        }
        catch (ClusterLogException error) when (error.Code == whenDone)
        {
            // There was nothing to do, or an attempt that timed out has done it.
        }
    }

    private async Task<(long? Own, long? Previous)> UseTableAsync(int number, CancellationToken cancellationToken)
    {
        await using var producer = _admin.CreateProducer(new ProducerOptions { DeliveryTimeout = RequestTimeout });
        await _run.RetryAsync(() => producer.ProduceAsync(Payload.KeyedRecord(Table, number), cancellationToken), cancellationToken, Stale);
        return (await GetAsync(number, cancellationToken), await GetAsync(number - 1, cancellationToken));
    }

    private async Task<long?> GetAsync(long number, CancellationToken cancellationToken)
    {
        ConsumedRecord? found = null;
        await _run.RetryAsync(
            async () => found = await _getter.GetAsync(Table, Payload.KeyOf(number), cancellationToken), cancellationToken, Stale);
        return found is { } record ? Payload.Read(record) : null;
    }

    private async Task<long[]> ReadAllAsync(CancellationToken cancellationToken)
    {
        long[] values = [];
        var options = new ConsumeOptions { Topic = Topic, Partitions = [.. Enumerable.Range(0, PartitionsMax)], UntilEnd = true };
        await _run.RetryAsync(ReadAsync, cancellationToken, Stale);
        return values;

        async Task ReadAsync()
        {
            await using var client = _run.NewClient("generation-reader", RequestTimeout);
            values = await client.ConsumeAsync(options, cancellationToken).Select(Payload.Read).ToArrayAsync(cancellationToken);
        }
    }

    /// <summary>Waits for a condition, or until the timeout: the judge reports what is missing then.</summary>
    private async Task WaitAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        var started = _run.Time.GetTimestamp();
        while (!condition() && _run.Time.GetElapsedTime(started) < CatchUpTimeout)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(200), _run.Time, cancellationToken);
            started = Finishing.IsCancellationRequested ? started : _run.Time.GetTimestamp();
        }
    }
}
