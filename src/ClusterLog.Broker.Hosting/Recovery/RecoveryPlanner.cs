using System.Collections.Immutable;
using ClusterLog.Broker.Controllers.Moves;
using ClusterLog.Broker.Hosting.Joining;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Raft;
using ClusterLog.Raft.Membership;

namespace ClusterLog.Broker.Hosting.Recovery;

/// <summary>Decides from which replica each group continues, and reconciles groups that have lost different amounts. Deterministic.</summary>
internal sealed class RecoveryPlanner
{
    // Indexes serve as ids and epochs, and clients keep the highest term. The gaps skip those that only the lost brokers knew.
    private const ulong IndexGap = 1 << 24;
    private const ulong TermGap = 1 << 16;

    private readonly ILookup<GroupId, ReplicaReport> _holders;
    private readonly ImmutableSortedSet<int> _survivors;
    private readonly MetadataSnapshot _before;
    private readonly uint _incarnation;
    private readonly Dictionary<(long Producer, long Number), bool> _outcomes = [];
    private readonly List<OffsetRewind> _rewinds = [];

    private RecoveryPlanner(IReadOnlyList<SurvivorReport> reports)
    {
        _survivors = [.. reports.Select(static report => report.BrokerId)];

        // Raft's election rule: the first of each group has every committed entry that any survivor has.
        _holders = reports.SelectMany(static report => report.Replicas)
            .OrderByDescending(static one => (one.LastTerm, one.LastIndex, -one.BrokerId)).ToLookup(static one => new GroupId(one.Group));
        var source = SourceOf(GroupId.Metadata) ?? throw new RecoveryException("No survivor has the cluster's metadata. Restore a backup instead.");
        _before = MetadataSnapshotCodec.Decode(source.State);
        _incarnation = checked((uint)IndexAfter(GroupId.Metadata).Value);
    }

    /// <exception cref="RecoveryException">The reports do not describe one recoverable cluster.</exception>
    public static RecoveryPlan Plan(IReadOnlyList<SurvivorReport> reports) => new RecoveryPlanner(reports).Plan(ReportCodec.ClusterIdOf(reports));

    private RecoveryPlan Plan(long clusterId)
    {
        Validate();
        CollectOutcomes();
        var partitions = MovePlanner.InOrder(_before).Select(PlanPartition).ToArray();
        var after = RecoveredMetadata.Build(_before, _survivors, clusterId, new(_incarnation), partitions.Select(Reassign), Rewind) with
        {
            MetadataVoters = [.. _survivors.Take(VoterChoice.VotersMax)],
        };
        after = LimitSplits(after);
        var metadata = Assess(GroupId.Metadata, null, _before.Founders.Select(static founder => new ReplicaId(founder))) with { Voters = [.. _survivors] };
        var orphans = _holders.Where(group => group.Key.Value >= _before.NextGroupId.Value).Select(static group => group.First());
        return new(_before, after, [WithSnapshot(metadata, MetadataSnapshotCodec.Encode(after)), .. partitions], _rewinds, [.. orphans]);
    }

    private void Validate()
    {
        if (_before.ClusterId == 0)
        {
            throw new RecoveryException("The surviving metadata ends before the cluster was founded. Restore a backup instead.");
        }

        var strangers = _holders[GroupId.Metadata].Where(one => MetadataSnapshotCodec.Decode(one.State).ClusterId is not 0 and var id && id != _before.ClusterId)
            .Select(static one => one.BrokerId).Union(_survivors.Except(_before.Brokers.Keys)).ToArray();
        if (strangers.Length > 0)
        {
            throw new RecoveryException($"Broker {strangers[0]} is not a member of cluster {_before.ClusterId:x16}. All reports must be from one cluster, and from before its recovery.");
        }

        if (_before.ByGroup.Keys.SelectMany(group => _holders[group]).FirstOrDefault(static one => one.IsUnknown) is { } unknown)
        {
            throw new RecoveryException($"Broker {unknown.BrokerId} lacks the metadata for its replicas. Save its report again, and pass the other reports with --report.");
        }
    }

    // Participants first: they only hear of committed decisions, while the end of a coordinator's log may be uncommitted.
    private void CollectOutcomes()
    {
        foreach (var partition in MovePlanner.InOrder(_before).OrderBy(static partition => partition.Topic == InternalTopics.Transactions))
        {
            foreach (var (producer, number, isCommitted) in SourceOf(partition.Group)?.Transactions.Where(static one => one.IsCommitted is not null) ?? [])
            {
                _outcomes.TryAdd((producer.Id, number), isCommitted == true);
            }
        }
    }

    private GroupRecovery PlanPartition(PartitionInfo partition)
    {
        var group = Assess(partition.Group, partition, partition.Founders);
        var (source, holders) = (group.Source, _holders[partition.Group]);
        if (group.HasMajority && !partition.IsCoordinator && !partition.IsMoving && holders.All(one =>
            one.ToIdentity() == partition.ReplicaOn(one.BrokerId) && one.Members.SequenceEqual(source!.Members) && !OpenOf(one).Any()))
        {
            return group;
        }

        var current = holders.Where(one => partition.IsCoordinator || (one.LastTerm, one.LastIndex) == (source!.LastTerm, source.LastIndex));
        group = group with
        {
            Voters = source is null ? [_survivors[(int)(partition.Group.Value % (ulong)_survivors.Count)]] : [.. current.Select(static one => one.BrokerId)],
            Outcomes = [.. OpenOf(source).Select(open => open with { IsCommitted = _outcomes.GetValueOrDefault((open.Producer.Id, open.Number)) })],
        };

        // Every transaction ends here, so their coordinators start empty, and producers must initialize again.
        return !partition.IsCoordinator ? WithEntries(group)
            : WithSnapshot(group, partition.Topic == InternalTopics.Groups ? RecoverGroups(group) : TransactionCodec.Encode(new TransactionTable()));
    }

    private GroupRecovery Assess(GroupId group, PartitionInfo? partition, IEnumerable<ReplicaId> founders)
    {
        var intact = _holders[group].Where(static one => !one.IsDamaged).Select(static one => one.ToIdentity()).ToHashSet();
        var hasMajority = SourceOf(group)?.ToConfiguration(founders).Quorum is { } quorum && IsMet(quorum.Incoming.Voters) && IsMet(quorum.Outgoing.Voters);
        return new(group, partition, SourceOf(group), hasMajority) { Term = new(_holders[group].Select(static one => one.Term).DefaultIfEmpty().Max() + TermGap) };

        bool IsMet(ReadOnlySpan<ReplicaId> voters) => voters.IsEmpty || 2 * voters.ToArray().Count(intact.Contains) > voters.Length;
    }

    private ReadOnlyMemory<byte> RecoverGroups(GroupRecovery coordinator)
    {
        var table = coordinator.Source is { } source ? GroupTableCodec.Decode(source.State) : new();
        var index = (long)IndexAfter(coordinator.Group).Value;
        foreach (var outcome in coordinator.Outcomes)
        {
            table.Apply(index, GroupParticipantCommand.Of(outcome));
        }

        foreach (var group in table.Groups.Values)
        {
            // A member that still runs would commit its old position again.
            group.Leave([.. group.Members.Keys.Order(StringComparer.Ordinal)], index);
            var topics = group.Topics.Values.Where(topic => (long?)_before.Topics.GetValueOrDefault(topic.Name)?.CreatedAt.Value == topic.CreatedAt);
            foreach (var partition in topics.SelectMany(static topic => topic.Partitions))
            {
                if (Rewind($"group {group.Name}", partition.Topic.Name, partition.Number, partition.Offset) is var end && end != partition.Offset)
                {
                    group.Commit(partition, end, partition.Note, partition.CommittedAt);
                }
            }
        }

        return GroupTableCodec.Encode(table);
    }

    private long Rewind(string reader, string topic, int partition, long offset)
    {
        var end = _before.FindPlaced(topic, partition) is { } found ? SourceOf(found.Group)?.NextOffset ?? 0 : 0;
        if (offset > end)
        {
            _rewinds.Add(new(reader, topic, partition, offset, end));
        }

        return Math.Min(offset, end);
    }

    // A split beyond its parent's recovered end would count new records as older than the children's.
    private MetadataSnapshot LimitSplits(MetadataSnapshot metadata)
    {
        var limited = metadata;
        foreach (var topic in metadata.Topics.Values)
        {
            // A copy gets the missing records from its source.
            if (topic.Config is { Splits: { } splits, IsMirror: false, IsRestoring: false })
            {
                long[] ends = [.. topic.Partitions.Select(partition => SourceOf(partition.Group)?.NextOffset ?? 0)];
                var config = topic.Config with { Splits = splits.LimitedTo(ends) };
                limited = TopicConfigRules.WithConfig(limited, topic, config);
            }
        }

        return limited;
    }

    // A lagging survivor gets the new incarnation too. It is then in no configuration, and cannot elect a leader of the old history.
    private PartitionInfo Reassign(GroupRecovery group)
    {
        var partition = group.Partition!;
        var kept = partition.Replicas.Where(replica => _survivors.Contains(replica.Value));
        var isDurabilityLost = _holders[group.Group].Any(one => one.DurabilityAt > partition.DurabilityAt.Value);
        return partition with
        {
            Replicas = [.. group.Voters.IsEmpty ? kept : Identities(kept.Select(static replica => replica.Value).Union(group.Voters))],
            AssignedAt = new(_incarnation),
            Leaving = [],
            MovesFrom = [],
            MovingSince = 0,
            DurabilityAt = isDurabilityLost ? new(_incarnation) : partition.DurabilityAt,
            IsDurabilityPending = isDurabilityLost || partition.IsDurabilityPending,
        };
    }

    private GroupRecovery WithSnapshot(GroupRecovery group, ReadOnlyMemory<byte> state)
    {
        var index = IndexAfter(group.Group);
        return group with { Snapshot = new(index, group.Term, NextOffset: 0, new(index, Configuration.Of(Identities(group.Voters))), state) };
    }

    private GroupRecovery WithEntries(GroupRecovery group)
    {
        var (next, offset) = ((group.Source?.LastIndex ?? 0) + 1, group.Source?.NextOffset ?? 0);
        var members = ConfigurationCodec.Write(Configuration.Of(Identities(group.Voters)));
        return group with { Entries = [Entry(EntryKind.Configuration, members), .. group.Outcomes.Select(outcome => Entry(EntryKind.Command, outcome.Encode()))] };

        LogEntry Entry(EntryKind kind, ReadOnlyMemory<byte> payload) => new(new(next++), group.Term, kind, offset, OffsetCount: 0, MaxTimestamp: 0, payload);
    }

    private static IEnumerable<ParticipantCommand> OpenOf(ReplicaReport? replica) => replica?.Transactions.Where(static one => one.IsCommitted is null) ?? [];

    private IEnumerable<ReplicaId> Identities(IEnumerable<int> brokers) => brokers.Select(broker => new ReplicaId(broker, _incarnation));

    private ReplicaReport? SourceOf(GroupId group) => _holders[group].FirstOrDefault();

    private LogIndex IndexAfter(GroupId group) => new(_holders[group].Select(static one => one.LastIndex).DefaultIfEmpty().Max() + IndexGap);
}
