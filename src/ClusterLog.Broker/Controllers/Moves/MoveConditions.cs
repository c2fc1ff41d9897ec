using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Moves;

/// <summary>What planning knows besides the metadata. Immutable.</summary>
/// <param name="Reachable">The brokers that this broker can reach, itself among them.</param>
internal sealed record MoveConditions(IReadOnlySet<int> Reachable)
{
    /// <summary>The brokers that have been unreachable for <c>Replication.ReplaceAfter</c>.</summary>
    public IReadOnlySet<int> Gone { get; init; } = ImmutableHashSet<int>.Empty;

    public Func<int, BrokerFitness> FitnessOf { get; init; } = static _ => BrokerFitness.Healthy;

    /// <summary>The disks of the brokers that have answered.</summary>
    public IReadOnlyDictionary<int, DiskUsage> Disks { get; init; } = ImmutableDictionary<int, DiskUsage>.Empty;

    public int DiskPercentMax { get; init; } = 100;

    /// <summary>The running moves that cannot continue.</summary>
    public IReadOnlyDictionary<GroupId, StuckMove> Stuck { get; init; } = ImmutableDictionary<GroupId, StuckMove>.Empty;

    /// <summary>The partitions whose move the metadata has just refused, with its reason.</summary>
    public IReadOnlyDictionary<GroupId, string> Refused { get; init; } = ImmutableDictionary<GroupId, string>.Empty;

    /// <summary>The brokers to which a recent move of a partition copied nothing.</summary>
    public IReadOnlySet<(GroupId Group, int Broker)> Avoided { get; init; } = ImmutableHashSet<(GroupId, int)>.Empty;

    private (MetadataSnapshot Snapshot, DiskLedger Ledger)? Counted { get; init; }

    /// <summary>Counts the disks once, for all steps of a round. Call it when <see cref="Disks"/> are final.</summary>
    public MoveConditions CountDisks(MetadataSnapshot snapshot) =>
        this with { Counted = (snapshot, new DiskLedger(snapshot, this)) };

    /// <summary>A ledger of the caller's own, without planned moves.</summary>
    public DiskLedger OpenLedger(MetadataSnapshot snapshot)
    {
        if (Counted is { } counted && ReferenceEquals(counted.Snapshot, snapshot))
        {
            return counted.Ledger.Copy();
        }

        return new DiskLedger(snapshot, this);
    }

    /// <summary>Why a broker takes no records now; null if it does.</summary>
    public string? DescribeUnavailable(int broker)
    {
        if (!Reachable.Contains(broker))
        {
            return $"broker {broker} is down";
        }

        return FitnessOf(broker) >= BrokerFitness.Unwritable ? $"broker {broker} is full or stopping" : null;
    }

    /// <summary>The running moves that count against <c>Replication.MovesMax</c>.</summary>
    public int CountActiveMoves(MetadataSnapshot snapshot) =>
        snapshot.ByGroup.Values.Count(partition =>
            partition.IsMoving && !Stuck.ContainsKey(partition.Group) && !snapshot.IsDisputed(partition.Group));
}
