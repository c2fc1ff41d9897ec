using System.Collections.Concurrent;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Workloads.Transfers;

/// <summary>
/// Treats each numbered record as a transfer, which a group, a subscription and a Kafka group each book in transactions. Processors
/// sometimes fail between the debit and the credit, and are replaced while they still run.
/// </summary>
internal sealed class TransferWork(RunContext run)
{
    public const int TimeoutMs = 15_000;
    public const int CommitIntervalMs = 500;

    private const int ProcessorsPerPipeline = 2;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ZombieTime = TimeSpan.FromSeconds(3);

    private readonly string[] _pipelines = run.Settings.Kafka is null ? ["group", "worker"] : ["group", "worker", KafkaTransfers.Pipeline];
    private readonly ConcurrentDictionary<(string Pipeline, long Period), bool> _failures = new();

    public static async Task CreateTopicsAsync(RunContext run, ClusterLogClient client, CancellationToken cancellationToken)
    {
        var settings = new Dictionary<string, string>(QueueWork.Options.Settings!) { [SubscriptionSetting.FailuresMax] = "0" };
        await client.Admin.CreateTopicAsync(run.RecordsTopic, run.Settings.Partitions, cancellationToken: cancellationToken);
        await client.Admin.CreateTopicAsync(run.LedgerTopic, Ledger.Accounts, cancellationToken: cancellationToken);
        await client.Admin.CreateSubscriptionAsync(run.Subscription, run.RecordsTopic, new() { Settings = settings }, cancellationToken);
    }

    public async Task RunAsync(CancellationToken finishing, CancellationToken cancellationToken)
    {
        await using var client = run.NewClient("auditor", RequestTimeout);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var (inputs, final) = (new List<long>(), new Ledger("final"));
        Ledger[] live = run.Settings.Kafka is null ? [new("native")] : [new("native"), new("Kafka")];
        var running = Task.WhenAll(Enumerable.Range(0, ProcessorsPerPipeline * _pipelines.Length).Select(place => KeepRunningAsync(place, stop.Token))
            .Append(ReadAsync(client, live[0], untilEnd: false, stop.Token))
            .Concat(live.Skip(1).Select(ledger => new KafkaTransfers(run, "kafka-auditor").ReadAsync(ledger, stop.Token))));
        try
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, run.Time, finishing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await foreach (var record in client.ConsumeAsync(new() { Topic = run.RecordsTopic, UntilEnd = true }, cancellationToken))
            {
                inputs.Add(Payload.Read(record));
            }

            // Bounded, so that the audit can name what is missing.
            for (var seconds = 0; seconds < 120 && !live.All(ledger => _pipelines.All(pipeline => ledger.HasAll(pipeline, inputs))); seconds++)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), run.Time, cancellationToken);
            }
        }
        finally
        {
            await stop.CancelAsync();
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (running.Exception is { } error)
        {
            run.NoteFailure("transfers", error);
        }

        await ReadAsync(client, final, untilEnd: true, cancellationToken);
        foreach (var audit in live.Append(final).SelectMany(ledger => _pipelines.Select(pipeline => ledger.Audit(pipeline, inputs))))
        {
            run.History.Write(RunFunctions.Audit, null, Checking.Histories.Outcome.Ok, audit);
        }
    }

    /// <summary>True for one debit of each pipeline every 20 seconds.</summary>
    private bool Fails(Ledger.Booking booking) => booking.Cents < 0 && _failures.TryAdd((booking.Pipeline, run.History.Now() / 20_000_000), true);

    private async Task ReadAsync(ClusterLogClient client, Ledger ledger, bool untilEnd, CancellationToken cancellationToken)
    {
        await foreach (var record in client.ConsumeAsync(new() { Topic = run.LedgerTopic, UntilEnd = untilEnd }, cancellationToken))
        {
            ledger.Add(record.Value!.Value.Span);
        }
    }

    private async Task KeepRunningAsync(int place, CancellationToken stop)
    {
        var (random, lives) = (run.NewRandom(5000 + place), new List<Task>());
        while (!stop.IsCancellationRequested)
        {
            var lifetime = TimeSpan.FromSeconds(random.Next(20, 60));
            lives.Add(LiveAsync(place, lifetime + ZombieTime, stop));
            await Task.WhenAny(lives[^1], Task.Delay(lifetime, run.Time, stop));
            await Task.Delay(TimeSpan.FromMilliseconds(CommitIntervalMs), run.Time, CancellationToken.None);
        }

        await Task.WhenAll(lives);
    }

    private async Task LiveAsync(int place, TimeSpan lifetime, CancellationToken stop)
    {
        using var late = new CancellationTokenSource(lifetime, run.Time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(late.Token, stop);
        var pipeline = _pipelines[place / ProcessorsPerPipeline];
        var id = $"{run.Name}.{pipeline}-{place}";
        try
        {
            await (pipeline == KafkaTransfers.Pipeline ? new KafkaTransfers(run, id).ProcessAsync(Fails, end.Token) : ProcessAsync(pipeline, id, end.Token));
        }
        catch (Exception error) when (error is ArithmeticException or ClusterLogException { IsTransient: true } or ClusterLogException { Code: ErrorCode.ProducerFenced })
        {
            // Its successor carries on.
        }
    }

    private async Task ProcessAsync(string pipeline, string id, CancellationToken end)
    {
        await using var client = run.NewClient(id, RequestTimeout);
        await using var producer = client.CreateTransactionalProducer(
            id, new() { Timeout = TimeSpan.FromMilliseconds(TimeoutMs), CommitInterval = TimeSpan.FromMilliseconds(CommitIntervalMs) });
        var group = new GroupConsumerOptions
        {
            Group = $"{run.Name}.transfers",
            Topics = [run.RecordsTopic],
            SessionTimeout = TimeSpan.FromSeconds(10),
            HeartbeatInterval = TimeSpan.FromSeconds(1),
        };
        await (pipeline == "group"
            ? producer.ConsumeAsync(group, BookAsync, end)
            : producer.WorkAsync(run.Subscription, (lease, transaction, token) => BookAsync(lease.Record, transaction, token), cancellationToken: end));

        async Task BookAsync(ConsumedRecord input, Transaction transaction, CancellationToken token)
        {
            foreach (var booking in Ledger.Book(pipeline, Payload.Read(input)))
            {
                var record = new ProducerRecord(run.LedgerTopic, booking.Encode()) { Partition = booking.Account };
                if (Fails(booking))
                {
                    await transaction.ProduceAsync(record, token);
                    throw new ArithmeticException("A deliberate failure after the debit.");
                }

                await transaction.EnqueueAsync(record, token);
            }
        }
    }
}
