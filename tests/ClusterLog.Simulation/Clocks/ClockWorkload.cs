using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Clocks;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Faults;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Clocks;

/// <summary>
/// A short world in which a minority's clocks are days wrong. Retention, TTL, expiry, delays and leases all last two
/// days, and group offsets seven, so by true time none of them ends: <see cref="Invariant.NothingEndsEarly"/>. A second
/// topic keeps records for two seconds, and must become empty although the clocks stay wrong.
/// </summary>
internal sealed class ClockWorkload : IWorkload
{
    public const string Name = "clocks";

    private const string Kept = "kept";
    private const string Brief = "brief";
    private const string Group = "g";
    private const int LifetimeMs = 2 * 86_400_000;

    private static readonly string[] Topics = [Kept, Brief, InternalTopics.Groups];

    private readonly World _world;
    private readonly SimulatedRandom _random;
    private readonly TransactionCalls _calls;
    private string? _missing = "the topics are not created";
    private long _numbers;
    private LogIndex? _groupSince;
    private bool _leasesMayEndEarly;

    private ClockWorkload(World world)
    {
        (_world, _random) = (world, ClusterWorkload.RandomOf(world, 0));
        _calls = new(world, _random);
    }

    private long TrueNow => _world.Clock.UtcNow.ToUnixTimeMilliseconds();

    public static SimulationResult Run(ulong seed, TextWriter? text) =>
        TransactionWorkload.RunShortWorld(
            seed, text, Name, static world => new ClockWorkload(world), levelMin: FeatureLevel.Gateways);

    public async void Start(World world)
    {
        new ClockSkewer(world, _random).Start();
        while (Leader(Kept) is null)
        {
            await _calls.PauseAsync(600);
            var target = _random.Next(1, world.Brokers.Count + 1);
            world.Clients.Call(target, (broker, _) => Create(broker.Life!), static () => { });
        }

        _missing = "no record is stored";
        while (!world.IsHealed || Leader(Brief) is not Partition { HighWatermark: > 0 })
        {
            _calls.SendLate<bool>(Kept, _random.Chance(600) ? ProduceAsync : WorkAsync);
            _calls.SendLate(Brief, ProduceAsync);
            _calls.SendLate(InternalTopics.Groups, CommitAsync);
            TransferLeadership(Topics[_random.Next(Topics.Length)]);
            await _calls.PauseAsync(2_000);
        }

        _missing = "retention does not delete";
        while (Leader(Brief) is not Partition brief || brief.StartOffset < brief.HighWatermark)
        {
            await _calls.PauseAsync(500);
        }

        _missing = null;
    }

    public void OnStep(SimulatedBroker broker)
    {
        foreach (var replica in broker.ReplicaList)
        {
            if (replica.Machine is Partition { Address.Topic: Kept } partition)
            {
                CheckRecords(partition);

                // The stated limit: a leader that must serve before it has read another clock uses its own.
                _leasesMayEndEarly |= replica.Leads
                    && replica.Services.Clock.Trust == ClockTrust.Local
                    && partition.UnixNow < TrueNow - (LifetimeMs / 2);
            }
            else if (replica.Machine is GroupCoordinator groups)
            {
                var exists = groups.Find(Group) is not null;
                _groupSince ??= exists ? replica.Applied : null;
                Require(exists || !(replica.Applied >= _groupSince), "the consumer group has expired");
            }
        }
    }

    public string? MissingForLiveness(World world) => _missing;

    private static void Require(bool condition, string text) =>
        TransactionHistory.Require(condition, Invariant.NothingEndsEarly, text);

    private static void CheckRecords(Partition partition)
    {
        Require(partition.StartOffset == 0 && partition.ExpiredTo == 0, "retention has deleted a record");
        foreach (var queue in partition.OpenQueues)
        {
            // The worker settles nothing.
            Require(queue.Runs.Records + queue.Aside.Count == queue.Next, "a record has expired");
        }
    }

    private object? Leader(string topic) =>
        Find(topic) is { } found ? Leaders.Find(_world, found.Group)?.Machine : null;

    private PartitionInfo? Find(string topic) => _world.Brokers
        .Select(broker => TransactionCalls.Find(broker.Life, topic))
        .FirstOrDefault(static one => one is not null);

    private void TransferLeadership(string topic)
    {
        if (!_world.IsHealed && Find(topic) is { } partition)
        {
            var work = new TransferWork(partition.Group, _random.Next());
            foreach (var broker in _world.Brokers)
            {
                broker.Life?.Post(partition.Group, work);
            }
        }
    }

    private async void Create(BrokerLife life)
    {
        var (service, timeout) = (life.MetadataService, TimeSpan.FromSeconds(2));
        var settings = new SubscriptionSettings { FailuresMax = 0, Policy = new(TtlMs: LifetimeMs) };
        var kept = new CreateTopicCommand(Kept, 1, 3, 2, []) { Config = new() { RetentionMs = LifetimeMs } };
        try
        {
            life.RequireLevel(FeatureLevel.Gateways);
            if (TransactionCalls.Find(life, Brief) is null)
            {
                await service.CreateTopicAsync(Brief, 1, 3, new TopicConfig { RetentionMs = 2_000 }, timeout, default);
            }

            await service.MakeInternalTopicAsync(InternalTopics.Groups, 1, timeout, default);
            await service.ProposeAsync(new CreateQueueCommand(kept, new(Kept, Kept, 2, [], settings), []), default);
        }
        catch (BrokerException error)
        {
            _world.Trace.Note($"client: the topics are not created: {error.Message}");
        }
    }

    private async Task<bool> ProduceAsync(TransactionRequests at)
    {
        using var builder = new RecordBatchBuilder();
        var end = TrueNow + LifetimeMs;
        var delivery = at.Partition.Topic == Kept
            ? new DeliveryAttributes(0, _random.Chance(300) ? end : 0, "") { ExpiresAt = _random.Chance(500) ? end : 0 }
            : new DeliveryAttributes(0, 0, "");
        builder.Append(TrueNow, default(ReadOnlyMemory<byte>?), BitConverter.GetBytes(_numbers++), delivery: delivery);
        return await at.ProduceAsync(builder.Build(-1, -1, -1).ToArray(), isTransactional: false) is not null;
    }

    private async Task<bool> WorkAsync(TransactionRequests at)
    {
        var (leases, records) = await at.ReceiveAsync(at.NewReceive(recordsMax: 2, LifetimeMs));
        foreach (var lease in leases)
        {
            Require(lease.Deliveries == 1 || _leasesMayEndEarly, $"the lease of offset {lease.First} has ended");
            for (var offset = lease.First; offset < lease.First + lease.Count; offset++)
            {
                Require(records[offset].Delivery.NotBefore == 0, $"offset {offset} is delivered before it is due");
            }
        }

        return true;
    }

    private async Task<bool> CommitAsync(TransactionRequests at)
    {
        // A topic that is newer than any metadata is never dropped as deleted.
        CommittedOffset offset = new("t", CreatedAt: long.MaxValue, 0, 0, _numbers, "");
        var work = new ChangeGroupWork(
            at.Partition, machine => new CommitCommand(Group, "", machine.UnixNow, machine.Limits, [offset]))
        {
            DeadlineMilliseconds = at.Deadline,
        };
        at.Life.Post(at.Partition.Group, work);
        return (await work.Answer).HasChanged;
    }
}
