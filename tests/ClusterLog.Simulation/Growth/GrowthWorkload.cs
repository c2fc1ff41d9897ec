using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Replication.Foundation;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Simulation.Growth;

/// <summary>
/// A topic grows from 1 to 2 to 4 partitions under a producer, a slow group and a slow worker with key order. Checks
/// <see cref="Invariant.KeyOrderSurvivesGrowth"/> and <see cref="Invariant.IdsSurviveGrowth"/>.
/// </summary>
/// <param name="table">Replaces those clients, and makes the topic compacted.</param>
internal sealed class GrowthWorkload(World world, GrownTable? table = null) : IWorkload
{
    public const string Name = "growth";
    public const string TableName = "grown-table";
    public const string Topic = "t";
    public const int PartitionsMax = 4;

    private const string Letters = "t.dead";

    private readonly SimulatedRandom _random = ClusterWorkload.RandomOf(world, 0);
    private readonly HashSet<BrokerLife> _driven = [];
    private GrowthGroup[] _groups = [];
    private string? _missing = "the topic is not created";

    public GrowthHistory History { get; } = new();

    public long UnixNow => world.Clock.UtcNow.ToUnixTimeMilliseconds();

    /// <summary>Whether a fault has moved a broker's clock, so that it is unknown which records were due.</summary>
    public bool WasClockWrong { get; private set; }

    /// <summary>Each kind meets both group protocols, which the seed's lowest bit chooses.</summary>
    public StuckRecord Stuck => (StuckRecord)(world.Seed / 2 % 4);

    /// <summary>The number of the record that is stuck. Each key has its turn.</summary>
    public int StuckNumber => (int)(world.Seed / 8 % 8);

    /// <summary>The newest description that a running broker has.</summary>
    public TopicInfo? Described => world.Brokers
        .Select(static broker => broker.Life?.Metadata.Snapshot)
        .MaxBy(static snapshot => snapshot?.Version.Value)?.Topics.GetValueOrDefault(Topic);

    public static SimulationResult Run(ulong seed, TextWriter? text) =>
        TransactionWorkload.RunShortWorld(seed, text, Name, static world => new GrowthWorkload(world));

    public static SimulationResult RunTable(ulong seed, TextWriter? text) => TransactionWorkload.RunShortWorld(
        seed, text, TableName, static world => new GrowthWorkload(world, new(world)), adjust: GrownTable.Hurry);

    public TransactionCalls CallsTo(int partition) => new(world, _random, partition);

    public Task PauseAsync(int millisecondsMax) => CallsTo(0).PauseAsync(millisecondsMax);

    public async void Start(World world)
    {
        while (world.Brokers.All(static one => TransactionCalls.Find(one.Life, InternalTopics.Groups) is null))
        {
            await AskAnyAsync(CreateAsync);
        }

        var clients = new GrowthClients(this);
        var producing = table?.WriteAsync(this) ?? clients.ProduceAsync();
        if (table is null)
        {
            _groups = GrowthGroup.RunAll(this, world.Seed);
            clients.Work();
            new StaleProducer(this).Run();
        }

        for (var count = 2; count <= PartitionsMax; count *= 2)
        {
            _missing = $"the topic has not grown to {count} partitions";
            await PauseAsync(4_000);
            while (Described?.Config.Splits?.Last is not { IsPending: false } step || step.To < count)
            {
                var grow = new AddPartitionsCommand(Topic, count, []) { KeepsOrder = true, ChoosesScope = true };
                await AskAnyAsync(life => life.MetadataService.ProposeAsync(grow, default));
            }
        }

        _missing = "the producer has not finished";
        await PauseAsync(2_000);
        clients.IsStopping = true;
        await producing;
        _missing = null;
    }

    public void OnStep(SimulatedBroker broker)
    {
        if (broker.Life is { } life && _driven.Add(life))
        {
            Drive(life);
            GrowthGroup.TellCoordinator(life);
        }

        WasClockWrong |= (broker.Clock.UtcNow - world.Clock.UtcNow).Duration() > TimeSpan.FromMilliseconds(200);
        var topic = broker.Life?.Metadata.Snapshot.Topics.GetValueOrDefault(Topic);
        History.Follow(topic?.Config.Splits);
        table?.Follow(topic);
    }

    public string? MissingForLiveness(World world) =>
        _missing ?? History.FindUnprocessed(dueBy: UnixNow + 60_000) ?? table?.Unfinished
        ?? _groups.Select(static group => group.Unprocessed).FirstOrDefault(static missing => missing is not null);

    private static async void Drive(BrokerLife life)
    {
        life.Services.Shared.Validator = new OrderingValidator();
        var stale = life.Services.Shared.StaleWrites;
        var driver = new SplitDriver(life.Metadata, life.MetadataService, life, stale, life.Time, NullLogger.Instance)
        {
            QuietTime = TimeSpan.FromMilliseconds(750),
        };
        try
        {
            await driver.ProcessAsync(CancellationToken.None);
        }
        catch (OperationCanceledException) when (life.IsDead)
        {
            // A broker that stops cancels the questions to its shards.
        }
    }

    private async Task CreateAsync(BrokerLife life)
    {
        var settings = new SubscriptionSettings
        {
            IsByKey = true, FailuresMax = 0, IsParking = true, DeadLetterTopic = Letters,
        };
        var service = life.MetadataService;
        var topic = new CreateTopicCommand(Topic, 1, 3, 1, []) { Config = new() { DeduplicationMs = 3_600_000 } };
        MetadataCommand create = table is null
            ? new CreateQueueCommand(topic, new(Topic, Topic, 1, [], settings), [])
            : topic with { Config = new() { Cleanup = CleanupPolicy.Compact, TombstoneGraceMs = 0 } };
        await service.ProposeAsync(new CreateTopicCommand(Letters, 1, 3, 2, []), default);
        await service.ProposeAsync(create, default);
        await service.ProposeAsync(GrowthGroup.OptIn(service.NextChangeId()), default);
        await service.MakeInternalTopicAsync(InternalTopics.Groups, 1, TimeSpan.FromSeconds(2), default);
    }

    private Task AskAnyAsync(Func<BrokerLife, Task> request)
    {
        world.Clients.Call(_random.Next(1, world.Brokers.Count + 1), Serve, static () => { });
        return PauseAsync(600);

        async void Serve(SimulatedBroker broker, ClientCall call)
        {
            try
            {
                await request(broker.Life!);
            }
            catch (BrokerException error)
            {
                world.Trace.Note($"client: growth: {error.Message}");
            }
        }
    }
}
