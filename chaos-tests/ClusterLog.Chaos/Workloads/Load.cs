using System.Globalization;
using ClusterLog.Chaos.Runs;
using ClusterLog.Chaos.Workloads.Gateways;
using ClusterLog.Chaos.Workloads.Kafka;
using ClusterLog.Chaos.Workloads.Recreation;
using ClusterLog.Chaos.Workloads.Transfers;
using ClusterLog.Checking.Histories;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Workloads;

/// <summary>All clients of a run. What they do and see is in the run's history; what goes wrong is for the judge to say.</summary>
internal sealed class Load : IAsyncDisposable
{
    /// <summary>The age limit of the checked topics: longer than any run, and shorter than any clock jump.</summary>
    public const int RetentionDays = 2;

    private const int Producers = 3;
    private const int RegisterPartitionsMax = 4;

    private readonly RunContext _run;
    private readonly List<IWorkload> _writing = [];
    private readonly List<IWorkload> _reading = [];

    private Load(RunContext run) => _run = run;

    /// <summary>The settings of a topic that loses no record unless a wrong clock is believed.</summary>
    public static Dictionary<string, string> AgeRetention =>
        new() { [TopicSetting.RetentionTime] = $"{RetentionDays}d" };

    public string Topic => _run.RecordsTopic;

    /// <summary>Creates the topics, and starts all clients. They go on until <see cref="FinishAsync"/>.</summary>
    /// <param name="settings">The load.</param>
    /// <param name="folder">Where the history goes; made if it is not there.</param>
    /// <param name="clock">The run's time.</param>
    /// <param name="cancellationToken">Ends the waiting for the topics.</param>
    /// <exception cref="ClusterLogException">The topics could not be created.</exception>
    public static async Task<Load> StartAsync(
        LoadSettings settings, RunFolder folder, RunClock clock, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(folder.Path);
        var name = settings.Prefix + clock.StartedAt.ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture);
        var run = new RunContext(settings, new HistoryFile(folder, clock), name, TimeProvider.System);
        var load = new Load(run);
        try
        {
            run.History.Write(RunFunctions.Begin, null, Outcome.Ok, new RunStart(clock.StartedAt, settings));
            await CreateTopicsAsync(run, cancellationToken);
            load.Start();
            return load;
        }
        catch
        {
            await load.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Ends the load, in three steps: nothing more is written, and everything gets its outcome; readers, group and workers come to the end; all
    /// partitions are read once more. To be called when all faults are healed. What does not succeed is in the history.
    /// </summary>
    /// <param name="patience">How long each step may take.</param>
    /// <param name="cancellationToken">Ends it early.</param>
    public async Task FinishAsync(TimeSpan patience, CancellationToken cancellationToken)
    {
        var quiet = _run.History.Now();
        await StepAsync("writers", token => Task.WhenAll(_writing.Select(work => work.FinishAsync(token))), patience, cancellationToken);
        _run.History.Write(RunFunctions.Quiet, null, Outcome.Ok, Producers, quiet);
        await StepAsync("readers", token => Task.WhenAll(_reading.Select(work => work.FinishAsync(token))), patience, cancellationToken);
        await StepAsync("final reader", token => FinalReader.ReadAsync(_run, token), patience, cancellationToken);
        _run.History.Dispose();
    }

    /// <summary>Records the number of elections after start-up, for the report.</summary>
    public void NoteElections(long count) => _run.History.Write(RunFunctions.Elections, null, Outcome.Ok, count);

    public async ValueTask DisposeAsync()
    {
        foreach (var work in _writing.Concat(_reading))
        {
            await work.DisposeAsync();
        }

        _run.History.Dispose();
    }

    private static async Task CreateTopicsAsync(RunContext run, CancellationToken cancellationToken)
    {
        await using var client = run.NewClient("topics", TimeSpan.FromSeconds(60));
        if (run.Settings.IsTransfers)
        {
            await TransferWork.CreateTopicsAsync(run, client, cancellationToken);
            return;
        }

        var records = new CreateTopicOptions
        {
            Partitions = run.Settings.Acks is null
                ? TopicGrowth.InitialPartitions(run.Settings)
                : run.Settings.Partitions,
            Config = AgeRetention,
        };
        await client.Admin.CreateTopicAsync(run.RecordsTopic, records, cancellationToken);
        var registers = new CreateTopicOptions
        {
            Partitions = Math.Min(run.Settings.Partitions, RegisterPartitionsMax),
            Config = new Dictionary<string, string> { [TopicSetting.Cleanup] = "compact" },
        };
        await client.Admin.CreateTopicAsync(run.RegistersTopic, registers, cancellationToken);
        if (run.Settings.HasQueue)
        {
            await client.Admin.CreateSubscriptionAsync(run.Subscription, run.RecordsTopic, QueueWork.Options, cancellationToken);
        }

        if (run.Settings.Kafka is not null)
        {
            await ShareWork.CreateAsync(run, client, cancellationToken);
        }
    }

    private async Task StepAsync(
        string who, Func<CancellationToken, Task> step, TimeSpan patience, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(patience, _run.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            await step(either.Token);
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            _run.NoteFailure(who, new TimeoutException($"They did not come to an end within {patience}.", error));
        }
        catch (ClusterLogException error)
        {
            _run.NoteFailure(who, error);
        }
    }

    private void Start()
    {
        _writing.AddRange(Enumerable.Range(1, Producers).Select(number => new ProducerWork(_run, number, Producers)));
        _writing.AddRange(_run.Settings.PubSub is { } pubSub ? [PubSubQueueClient.Start(_run, pubSub)] : []);
        _writing.AddRange(_run.Settings.Redis is { } redis ? [Redis.RedisStreamClient.Start(_run, redis)] : []);
        _writing.AddRange(_run.Settings.Kinesis is { } kinesis ? [Kinesis.KinesisWork.Start(_run, kinesis)] : []);
        _writing.AddRange(_run.Settings.Gateways is { } gateways ? GatewayWork.Start(_run, gateways) : []);
        _writing.AddRange(_run.Settings.LargeMessages is { } large ? [GatewayWork.StartLarge(_run, large)] : []);
        if (_run.Settings.IsTransfers)
        {
            _reading.Add(new AdminWork(_run, "transfers", static (run, finishing, token) => new TransferWork(run).RunAsync(finishing, token)));
            return;
        }

        _writing.Add(new RegisterWork(_run));
        if (_run.Settings.Acks is null)
        {
            _writing.Add(new TopicWork(_run));
            _writing.Add(new AdminWork(_run, "growth", TopicGrowth.RunAsync));
            _writing.Add(new AdminWork(_run, "re-creation", TopicRecreation.RunAsync));
        }

        _reading.Add(new ReaderWork(_run, 11, restarts: null));
        _reading.Add(new ReaderWork(_run, 12, _run.NewRandom(12)));
        _reading.Add(new GroupWork(_run));
        _reading.AddRange(_run.Settings.HasQueue ? [new QueueWork(_run)] : []);
        _reading.Add(new LeaderWatch(_run));
        if (_run.Settings.Kafka is { } kafka)
        {
            _writing.AddRange(KafkaProducerWork.Start(_run, kafka));
            _writing.Add(ShareWork.Start(_run, kafka));
            _reading.AddRange(KafkaMember.StartGroups(_run, kafka));
        }
    }
}
