using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.ByHand;

namespace ClusterLog.Broker.Tests.Controllers.Surveys;

public sealed class SyncTableTests
{
    private static readonly PartitionInfo Info = HandCluster.Info(1, 2, 3);
    private static readonly SyncReport Healthy = new(BrokerFitness.Healthy, []);

    private readonly HashSet<int> _connected = [2, 3];
    private readonly SyncTable _table;

    public SyncTableTests() => _table = new SyncTable(self: 1, _connected.Contains);

    [Fact]
    public void FindOwnLag_SeveralLeaders_SumsOnlyThisBrokersReplicas()
    {
        _table.Update(2, new(BrokerFitness.Healthy, [Behind(7, broker: 1, 10, 500), Behind(7, broker: 3, 99, 9000)]));
        _table.Update(3, new(BrokerFitness.Healthy, [Behind(8, broker: 1, 20, 100)]));
        Assert.Equal(new OwnLag(EntriesMax: 20, BytesMax: 500, Bytes: 600), _table.FindOwnLag());

        _table.Update(2, Healthy);
        _table.Update(3, Healthy);
        Assert.Equal(OwnLag.None, _table.FindOwnLag());

        static SyncEntry Behind(ulong group, int broker, long entries, long bytes) =>
            new(new(group), broker, ReplicaHealth.Behind) { EntriesBehind = entries, BytesBehind = bytes };
    }

    [Fact]
    public void HealthOf_ReportsDisagree_IsTheWorstOfTheConnectedSenders()
    {
        _table.Update(3, new(BrokerFitness.Unwritable, [new(Info.Group, 1, ReplicaHealth.Offline)]));
        _table.Update(2, new(BrokerFitness.Healthy, [new(Info.Group, 1, ReplicaHealth.Behind)]));
        Assert.Equal(
            (ReplicaHealth.Offline, BrokerFitness.Unwritable), (_table.HealthOf(Info, 1), _table.FitnessOf(3)));

        _connected.Remove(3);
        _table.Update(1, Healthy);
        Assert.Equal(ReplicaHealth.Behind, _table.HealthOf(Info, 1));
        Assert.Equal((ReplicaHealth.Offline, BrokerFitness.Down), (_table.HealthOf(Info, 3), _table.FitnessOf(3)));

        _table.Update(2, Healthy);
        Assert.Equal(ReplicaHealth.InSync, _table.HealthOf(Info, 1));
    }

    [Fact]
    public void Update_RandomReports_GivesTheWorstHealthOfEachReplica() => Assert.All(Enumerable.Range(0, 200), seed =>
    {
        var random = new Random(seed);
        var partitions = Enumerable.Range(1, 6).Select(group => Info with { Group = new((ulong)group) }).ToArray();
        int[] brokers = [1, 2, 3];
        List<SyncEntry> reported = [];
        foreach (var sender in brokers)
        {
            var entries = random.GetItems(partitions, random.Next(8))
                .Select(partition => new SyncEntry(partition.Group, random.Next(1, 4), (ReplicaHealth)random.Next(3)))
                .ToArray();
            _table.Update(sender, new(BrokerFitness.Healthy, entries));
            reported.AddRange(entries);
        }

        List<SyncEntry> behind = [];
        foreach (var partition in partitions)
        {
            foreach (var broker in brokers)
            {
                var worst = reported.Where(entry => entry.Group == partition.Group && entry.Broker == broker)
                    .DefaultIfEmpty()
                    .MaxBy(static entry => entry.Health);
                Assert.Equal(worst.Health, _table.HealthOf(partition, broker));
                if (worst.Health == ReplicaHealth.Behind)
                {
                    behind.Add(worst);
                }
            }
        }

        Assert.Equal(behind.Count > 0, _table.IsAnyCatchingUp);
        var behindHere = behind.Where(static entry => entry.Broker == 1).Select(static entry => entry.Group);
        Assert.Equal(behindHere, _table.FindBehind(MetadataSnapshot.Empty).Order());
    });

    [Fact]
    public void FindBehind_PartitionMovesHere_IsNotInSyncButDoesNotAffectReadiness()
    {
        var moving = Info with { MovesFrom = [2, 3] };
        Assert.Equal(ReplicaHealth.Behind, _table.HealthOf(moving, 1));

        _table.Update(2, new(BrokerFitness.Healthy, [new(Info.Group, 1, ReplicaHealth.Behind)]));
        Assert.Empty(_table.FindBehind(SnapshotOf(moving)));
        Assert.Equal([Info.Group], _table.FindBehind(SnapshotOf(Info)));
    }

    [Fact]
    public void FindReplaced_ByAssignment_ListsOnlyReplacementsThatThePartitionCountsOn()
    {
        var replaced = Info with { Replicas = [new(1, 9), new(2), new(3)] };

        Assert.Equal([Info.Group], Refills.FindReplaced(SnapshotOf(replaced), 1));
        Assert.Empty(Refills.FindReplaced(SnapshotOf(replaced), 2));
        Assert.Empty(Refills.FindReplaced(SnapshotOf(replaced with { MovesFrom = [4, 2, 3] }), 1));
        Assert.Empty(Refills.FindReplaced(SnapshotOf(replaced with { Replicas = [new(1, 9)] }), 1));
    }

    [Fact]
    public void Decode_RandomReports_RoundTripsAndSurvivesCorruption() => Assert.All(Enumerable.Range(0, 300), seed =>
    {
        var random = new Random(seed);
        var entries = Enumerable.Range(0, random.Next(5)).Select(
            _ => new SyncEntry(new((ulong)random.NextInt64()), random.Next(), (ReplicaHealth)random.Next(3)));
        var report = new SyncReport((BrokerFitness)random.Next(3), [.. entries]);
        var bytes = SyncReport.Call.EncodeRequest(report).ToArray();

        var read = SyncReport.Call.DecodeRequest(bytes)!;
        Assert.Equal(report.Fitness, read.Fitness);
        Assert.Equal(report.Replicas, read.Replicas);
        Assert.Null(SyncReport.Call.DecodeRequest(bytes.AsMemory(0, random.Next(bytes.Length))));

        bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
        Assert.All(
                SyncReport.Call.DecodeRequest(bytes)?.Replicas ?? [],
                entry => Assert.True(Enum.IsDefined(entry.Health)));
    });

    private static MetadataSnapshot SnapshotOf(PartitionInfo partition) =>
        new() { ByGroup = MetadataSnapshot.Empty.ByGroup.Add(partition.Group, partition) };
}
