using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Faults;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Traces;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>
/// Producers offer more than thin links carry, and nothing else goes wrong. Then a broker misses a backlog, and returns
/// while producers go on.
/// </summary>
internal sealed class FullLinkWorkload(World world) : IWorkload
{
    public const string Name = "full-links";

    private const string Bulk = "bulk";
    private const string Small = "small";
    private const int Partitions = 3;
    private const int BatchBytes = 24 << 10;
    private const long Second = WorldSettings.Second;

    private readonly SimulatedRandom _random = ClusterWorkload.RandomOf(world, 0);
    private readonly HashSet<(ReplicaId, GroupId, LogIndex)> _sentEntries = [];
    private string? _missing = "the topics have no leaders";
    private bool _isFull;
    private int _returning;
    private long _sentBytes;
    private long _distinctBytes;

    private long LinkRate => world.Settings.LinkBytesPerSecond;

    public static SimulationResult Run(ulong seed, TextWriter? text)
    {
        var random = SimulatedRandom.For(seed, (ulong)RandomStream.Settings);
        var settings = new WorldSettings(random)
        {
            Brokers = 3,
            SafetyTime = Second,
            Tick = 100 * WorldSettings.Millisecond,
            ElectionTicks = 10,
            HeartbeatTicks = 1,
            LinkBytesPerSecond = random.Next(200, 400) * 1_000,
            LinkQueueBytes = 1 << 20,
            RecordBytesMax = 2 * BatchBytes,
            AppendBytesMax = 256 << 10,
            InflightMessagesMax = 64,
            InflightBytesMax = 16 << 20,
            UncommittedBytesMax = 16 << 20,
            WalFileBytes = 4 << 20,
            SegmentBytesMax = 1 << 20,
            ScrubBytesPerSecond = 0,
            Pacing = new(),
        };
        var world = new World(seed, settings, FaultPlan.None, new Trace(text));
        var violation = world.Run(new FullLinkWorkload(world));
        return new(seed, world.Trace.Hash, violation, world.Statistics, FaultPlan.None) { World = Name };
    }

    public async void Start(World _)
    {
        while (Groups().Count() < Partitions + 1 || Groups().Any(group => Leaders.Find(world, group) is null))
        {
            await world.Delay(Second);
            world.Clients.Call(_random.Next(1, 4), (broker, _) => Create(broker.Life!), static () => { });
        }

        // The preferred leaders take over first.
        await world.Delay(5 * Second);
        _missing = "the producers do not end";
        await FillLinksAsync();
        await ReturnBrokerAsync();
        _missing = null;
    }

    public void OnMessage(SimulatedBroker sender, GroupId group, RaftMessage message)
    {
        Require(!_isFull || message is not PreVoteRequest, Invariant.FullLinksDeposeNoLeader, $"{sender} campaigns");
        if (message is AppendRequest append && (_isFull || message.To.Value == _returning))
        {
            foreach (var entry in append.Entries)
            {
                _sentBytes += entry.SizeBytes;
                _distinctBytes += _sentEntries.Add((message.To, group, entry.Index)) ? entry.SizeBytes : 0;
            }
        }
    }

    public string? MissingForLiveness(World _) => _missing;

    private static void Require(bool holds, Invariant invariant, string problem) =>
        TransactionHistory.Require(holds, invariant, problem);

    private async Task FillLinksAsync()
    {
        _isFull = true;
        var bulk = ProduceBulkAsync(2 * Partitions * LinkRate, 5 * Second);
        var (calls, settings) = (new TransactionCalls(world, _random), world.Settings);

        // On links this thin, the first window and a frame, in each direction, take longer than the target delay.
        var linkDelay = (10 * settings.LatencyMax) + (2 * ((64 << 10) + BatchBytes) * Second / LinkRate);
        var waitMax = linkDelay + (4 * (settings.DiskDelayMax + settings.TurnDelayMax));
        while (!bulk.IsCompleted || !AreLogsEqual())
        {
            var began = world.Now;
            var (error, _) = await calls.SendAsync(Small, at => at.ProduceAsync(Batch(100), isTransactional: false));
            Require(
                error == ErrorCode.None && world.Now - began <= waitMax,
                Invariant.SmallWritesPassBulkLoads,
                $"a small write ended with {error} after {world.Now - began} us; expected at most {waitMax}");
            await calls.PauseAsync(300);
        }

        _isFull = false;
        RequireSentOnce("the followers were");
    }

    private async Task ReturnBrokerAsync()
    {
        const long Away = 4 * Second;
        var broker = world.Broker(_random.Next(1, 4));
        broker.Crash(powerLost: false, losesAll: false);
        await world.Delay(4 * Second);
        await ProduceBulkAsync(LinkRate * 9 / 10, Away);

        // One broker may lead all partitions. Then the backlog has a quarter of one link.
        _returning = broker.Id;
        broker.Start();
        var deadline = world.Now + (Away * 9 / 10 * 4) + (5 * Second);
        while (!IsNearlyLevel(broker))
        {
            Require(world.Now < deadline, Invariant.FollowersCatchUp, $"{broker} is still behind");
            await ProduceBulkAsync(LinkRate * 3 / 4, Second / 2);
        }

        RequireSentOnce($"{broker} was");
    }

    private void RequireSentOnce(string subject)
    {
        Require(
            _sentBytes <= _distinctBytes * 1.1,
            Invariant.FollowersCatchUp,
            $"{subject} sent {_sentBytes} bytes for a backlog of {_distinctBytes}");
        _sentBytes = 0;
        _distinctBytes = 0;

        // A crash can lose entries that were sent but not yet written, and they are then part of the next backlog.
        _sentEntries.Clear();
    }

    private async Task ProduceBulkAsync(long bytesPerSecond, long duration)
    {
        for (var end = world.Now + duration; world.Now < end;)
        {
            var calls = new TransactionCalls(world, _random, _random.Next(Partitions));
            _ = calls.SendAsync(Bulk, at => at.ProduceAsync(Batch(BatchBytes), isTransactional: false));
            await world.Delay(BatchBytes * Second / bytesPerSecond);
        }
    }

    private bool AreLogsEqual() => Groups().All(group =>
        world.Brokers.Select(broker => broker.Find(group)?.Log.LastIndex).Distinct().Count() == 1);

    private bool IsNearlyLevel(SimulatedBroker broker) => Groups().All(group =>
        broker.Find(group)?.Log.NextOffset >= world.Brokers.Max(other => other.Find(group)?.Log.NextOffset) - 2);

    private IEnumerable<GroupId> Groups() =>
        from topic in new[] { Bulk, Small }
        from index in Enumerable.Range(0, Partitions)
        let partition = world.Brokers.Select(broker => TransactionCalls.Find(broker.Life, topic, index))
            .FirstOrDefault(static found => found is not null)
        where partition is not null
        select partition.Group;

    private byte[] Batch(int bytes)
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(world.Clock.UtcNow.ToUnixTimeMilliseconds(), default(ReadOnlyMemory<byte>?), new byte[bytes]);
        return builder.Build(-1, -1, -1).ToArray();
    }

    private async void Create(BrokerLife life)
    {
        try
        {
            var (topic, partitions) = TransactionCalls.Find(life, Bulk) is null ? (Bulk, Partitions) : (Small, 1);
            await life.MetadataService.CreateTopicAsync(
                topic, partitions, 3, TopicConfig.Default, TimeSpan.FromSeconds(2), default);
        }
        catch (BrokerException error)
        {
            world.Trace.Note($"client: the topic is not created: {error.Message}");
        }
    }
}
