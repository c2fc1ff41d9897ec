using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;

namespace ClusterLog.Simulation.Growth;

internal enum GroupProtocol
{
    Classic,
    Consumer,
    Native,
}

/// <summary>One group of the growth world. Checks <see cref="Invariant.GroupGetsEveryRecord"/>.</summary>
internal sealed class GrowthGroup(GrowthWorkload workload, string name, GroupProtocol protocol)
{
    /// <summary>For each started partition: up to where the group has processed it, or chose to skip.</summary>
    private readonly Dictionary<int, long> _reached = [];

    // The partition counts at the member's first heartbeat and the group's first commit. Later partitions are newer.
    private int? _countOfMember;
    private int? _countOfCommit;

    /// <summary>A skip, which is a fault only if the member turns out to have been in the group still.</summary>
    private string? _suspicion;

    public string Name => name;

    public GroupProtocol Protocol => protocol;

    public bool Commits { get; init; } = true;

    public bool StartsAtEnd { get; init; }

    public bool IsOrdered { get; init; }

    public int StartMsMax { get; init; } = 1;

    /// <summary>An ordered group is slow, so that it has a backlog in the parents.</summary>
    public int RecordsPerStep => IsOrdered && Commits ? 2 : 20;

    /// <summary>A record that the group lacks, in words; null if there is none.</summary>
    public string? Unprocessed => (
        from partition in Enumerable.Range(0, GrowthWorkload.PartitionsMax)
        where _reached.GetValueOrDefault(partition) < workload.History.EndOf(partition)
        select $"group {name} has not processed all of partition {partition}").FirstOrDefault();

    /// <summary>Makes the Kafka group that is ordered wait for parents before its first commit.</summary>
    public static AlterCatalogCommand OptIn(long changeId)
    {
        var settings = GroupSettings.None.With(GroupSetting.ParentsFirst.Name, "true");
        return new(changeId, [CatalogChange.Put(new(GroupSettings.KeyOf(GrowthHistory.Group), settings.Encode()))]);
    }

    /// <summary>Starts an ordered Kafka group, a native one of two members, and a plain Kafka group.</summary>
    public static GrowthGroup[] RunAll(GrowthWorkload workload, ulong seed)
    {
        bool Has(int bit) => ((seed >> bit) & 1) != 0;
        var kafka = Has(0) ? GroupProtocol.Consumer : GroupProtocol.Classic;
        var startMsMax = Has(1) ? 12_000 : 1;
        GrowthGroup ordered = new(workload, GrowthHistory.Group, kafka) { IsOrdered = true, StartMsMax = startMsMax };
        GrowthGroup native = new(workload, "native", GroupProtocol.Native)
        {
            IsOrdered = true, Commits = Has(2), StartMsMax = startMsMax,
        };
        GrowthGroup plain = new(workload, "plain", kafka)
        {
            Commits = Has(2), StartsAtEnd = seed % 3 != 0, StartMsMax = startMsMax,
        };
        foreach (var (group, member) in new[] { (ordered, "m"), (native, "a"), (native, "b"), (plain, "m") })
        {
            new GrowthConsumer(workload, group, member).Run();
        }

        return [ordered, native, plain];
    }

    /// <summary>Passes changes of the metadata on to the coordinator, as a broker's replica supervisor does.</summary>
    public static async void TellCoordinator(BrokerLife life)
    {
        CoordinatorTable coordinators = new();
        while (!life.IsDead)
        {
            var version = life.Metadata.Snapshot.Version;
            if (TransactionCalls.Find(life, InternalTopics.Groups) is { } coordinator)
            {
                coordinators.Set(coordinator.Group, default);
                coordinators.OnMetadata(life);
            }

            await life.Metadata.WaitForVersionAsync(new(version.Value + 1), CancellationToken.None);
        }
    }

    /// <summary>Returns where a member starts, given the offset that the coordinator has for it.</summary>
    public long Start(int partition, long? stored)
    {
        var reached = _reached.GetValueOrDefault(partition);
        Require(!(stored > reached), $"was moved from offset {reached} to {stored} of partition {partition}");
        if (stored is not null || !StartsAtEnd)
        {
            _reached.TryAdd(partition, 0);
            return stored ?? 0;
        }

        var end = workload.History.EndOf(partition);
        if (end > 0 && !_reached.ContainsKey(partition))
        {
            var problem = $"skips the first {end} records of partition {partition}, which is newer than the group";
            Require(!(partition >= _countOfCommit), problem);
            _suspicion ??= partition >= _countOfMember ? problem : null;
        }

        _reached[partition] = Math.Max(reached, end);
        return end;
    }

    public void OnProcessed(string key, int partition, long offset)
    {
        if (IsOrdered)
        {
            workload.History.OnDelivered(name, key, partition, offset);
            workload.History.OnProcessed(name, partition, offset);
        }

        _reached[partition] = Math.Max(_reached[partition], offset + 1);
    }

    /// <summary>The coordinator has accepted a heartbeat.</summary>
    public void OnMember()
    {
        Require(_suspicion is null, _suspicion ?? "");
        _countOfMember ??= workload.Described?.Partitions.Length;
    }

    public void OnCommitted() => _countOfCommit ??= workload.Described?.Partitions.Length;

    public void OnFenced() => (_countOfMember, _suspicion) = (null, null);

    private void Require(bool holds, string problem) =>
        TransactionHistory.Require(holds, Invariant.GroupGetsEveryRecord, $"group {name} {problem}");
}
