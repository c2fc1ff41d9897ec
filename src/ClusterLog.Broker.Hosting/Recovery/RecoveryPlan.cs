using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Hosting.Recovery;

/// <summary>What a recovery changes. Every survivor computes the same plan from the same reports.</summary>
/// <param name="Before">The newest surviving metadata.</param>
/// <param name="After">The recovered metadata. Its version is the incarnation of every rewritten replica.</param>
/// <param name="Groups">The metadata group, then every partition.</param>
/// <param name="Orphans">Replicas of topics whose creation the metadata has lost. The next start deletes them.</param>
internal sealed record RecoveryPlan(
    MetadataSnapshot Before, MetadataSnapshot After, IReadOnlyList<GroupRecovery> Groups, IReadOnlyList<OffsetRewind> Rewinds, IReadOnlyList<ReplicaReport> Orphans)
{
    public IEnumerable<int> Lost => Before.Brokers.Keys.Except(After.Brokers.Keys);

    public bool IsNeeded => Groups.Any(static group => !group.HasMajority);

    public bool DiscardsPartitions => Orphans.Count > 0 || Groups.Any(static group => group.Source is null);
}

/// <param name="Partition">Null for the metadata group.</param>
/// <param name="Source">The most up-to-date surviving replica; null if there is none.</param>
/// <param name="HasMajority">Whether a majority of the voters survives, so that nothing committed is lost.</param>
internal sealed record GroupRecovery(GroupId Group, PartitionInfo? Partition, ReplicaReport? Source, bool HasMajority)
{
    /// <summary>The brokers that write <see cref="Snapshot"/> or <see cref="Entries"/> and become the voters. Empty if the log stays as it is.</summary>
    public ImmutableArray<int> Voters { get; init; } = [];

    public Term Term { get; init; }

    /// <summary>Replaces a log that holds no records.</summary>
    public RaftSnapshot? Snapshot { get; init; }

    /// <summary>Appended to a log of records.</summary>
    public ImmutableArray<LogEntry> Entries { get; init; } = [];

    /// <summary>The outcomes given to its open transactions.</summary>
    public ImmutableArray<ParticipantCommand> Outcomes { get; init; } = [];
}

/// <summary>A position beyond a partition's recovered end. Left alone, its reader would skip new records.</summary>
/// <param name="Reader">The group or subscription.</param>
internal sealed record OffsetRewind(string Reader, string Topic, int Partition, long From, long To);
