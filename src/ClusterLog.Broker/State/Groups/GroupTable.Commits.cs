using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.State.Groups;

/// <content>Offsets that members, or others, commit.</content>
internal sealed partial class GroupTable
{
    public ParticipantLedger<PendingOffsets> Transactions { get; } = new();

    /// <summary>A group's offsets in open transactions. Nobody may start from the stored offsets of these partitions.</summary>
    public IEnumerable<CommittedOffset> PendingOf(string group) => Transactions.Open.Count == 0
        ? []
        : Transactions.Open.SelectMany(static open => open.Work.Commits).Where(commit => commit.Group == group).SelectMany(static commit => commit.Offsets);

    /// <summary>The partitions of pending offsets that were granted to another native member after those were sent.</summary>
    public IEnumerable<GroupPartition> FindHandedOver(string name, IEnumerable<CommittedOffset> pending) =>
        from offset in pending
        let partition = _groups.GetValueOrDefault(name)?.FindPartition(offset.Topic, offset.Partition)
        where partition is { Owner.Info.Kafka: null } && partition.GrantedAt != offset.Epoch
        select partition;

    private GroupResult Commit(CommitCommand command)
    {
        var group = _groups.GetValueOrDefault(command.Group);
        Member? member = null;
        if (command.Member.Length > 0 && group?.Members.TryGetValue(command.Member, out member) is not true)
        {
            return new(
                ErrorCode.UnknownMember,
                $"Member '{PrintableText.Shorten(command.Member)}' is not in group '{command.Group}': it has left, or "
                + "its session has expired.");
        }

        if (member is null && group is { AllowsReset: false })
        {
            return new(
                ErrorCode.GroupNotEmpty,
                $"Group '{command.Group}' has {group.Members.Count} members, and only they can commit its offsets. "
                + "Stop them first.");
        }

        var isReset = member is null && command.Transaction is null;
        return (isReset ? PauseRules.RefuseReset(this, group, command.Offsets) : null) ?? Store(command, group, member);
    }

    /// <summary>Stores the offsets that the member owns, or all of them if there is no member.</summary>
    public GroupResult Store(CommitCommand command, ConsumerGroup? group, Member? member)
    {
        var outcomes = command.Offsets.Select(offset => Judge(group, member, offset)).ToArray();
        if (RefuseMore(command, group, outcomes) is { } refusal)
        {
            return refusal;
        }

        var pending = command.Transaction is { } producer ? Transactions.WorkOf(producer) : null;
        if (command.Transaction is { } closed && pending is null)
        {
            return new(ErrorCode.TransactionNotOpen, TransactionResult.NotOpen(closed).Message!);
        }

        if (pending is not null && SizeBytes + Transactions.Open.Sum(static open => open.Work.SizeBytes) + PendingOffsets.SizeOf(command) > command.Limits.BytesMax)
        {
            return TooManyBytes(command.Group);
        }

        group ??= Add(command.Group);
        group.UsedAt = command.At;
        var accepted = command.Offsets.Where((_, i) => outcomes[i] == ErrorCode.None);
        if (pending is not null)
        {
            pending.Add(command with { Offsets = [.. accepted] });
        }
        else
        {
            foreach (var offset in accepted)
            {
                Keep(group, offset, command.At);
            }
        }

        return new(ErrorCode.None, string.Empty) { Partitions = [.. outcomes] };
    }

    // A commit cannot be refused any more, whoever owns the partitions now. Only offsets of a replaced topic are dropped.
    private GroupResult Participate(ParticipantCommand command, long index)
    {
        var result = Transactions.Apply(command, out var ended);
        foreach (var commit in ended?.Commits ?? [])
        {
            foreach (var partition in FindHandedOver(commit.Group, commit.Offsets))
            {
                // Its owner is told of it only now.
                partition.Owner!.Epoch = _groups[commit.Group].Epoch = index;
            }

            if (command.IsCommitted == true && _groups.TryGetValue(commit.Group, out var group))
            {
                SizeBytes -= group.SizeBytes;
                foreach (var offset in commit.Offsets.Where(offset => Judge(group, member: null, offset) == ErrorCode.None))
                {
                    Keep(group, offset, commit.At);
                }

                SizeBytes += group.SizeBytes;
            }
        }

        return new(result.Error, result.Message ?? string.Empty);
    }

    private static ErrorCode Judge(ConsumerGroup? group, Member? member, CommittedOffset offset)
    {
        var topic = group?.Topics.GetValueOrDefault(offset.Topic);
        return member is null
            ? topic?.CreatedAt > offset.CreatedAt ? ErrorCode.UnknownTopic : ErrorCode.None
            : topic?.CreatedAt == offset.CreatedAt
                && topic.Find(offset.Partition) is { } partition
                && partition.Owner == member
                && partition.GrantedAt == offset.Epoch
                    ? ErrorCode.None
                    : ErrorCode.StaleEpoch;
    }

    private GroupResult? RefuseMore(CommitCommand command, ConsumerGroup? group, ErrorCode[] outcomes)
    {
        var (added, bytes) = Growth(command, group, outcomes);
        var count = group?.OffsetCount ?? 0;
        return group is null && _groups.Count >= command.Limits.GroupsMax
                ? TooManyGroups(command.Group)
            : added > 0 && count + added > command.Limits.OffsetsMax
                ? new(
                    ErrorCode.TooManyGroups,
                    $"Group '{command.Group}' has {count} offsets; Groups.OffsetsMax is {command.Limits.OffsetsMax}.")
            : bytes > 0 && SizeBytes + bytes > command.Limits.BytesMax ? TooManyBytes(command.Group)
            : null;
    }

    /// <summary>How many offsets, and about how many bytes, a commit adds.</summary>
    private static (int Offsets, long Bytes) Growth(CommitCommand command, ConsumerGroup? group, ErrorCode[] outcomes)
    {
        var (added, bytes) = (0, 0L);
        var reached = new Dictionary<string, int>(StringComparer.Ordinal);
        for (var i = 0; i < outcomes.Length; i++)
        {
            if (outcomes[i] != ErrorCode.None)
            {
                continue;
            }

            var offset = command.Offsets[i];
            var known = group?.FindPartition(offset.Topic, offset.Partition);
            added += known is null || known.Offset == GroupPartition.NoOffset ? 1 : 0;
            bytes += GroupSizes.Of(offset.Note) - GroupSizes.Of(known?.Note ?? string.Empty);
            if (known is null)
            {
                // All before it are made with it.
                var there = reached.GetValueOrDefault(offset.Topic, group?.Topics.GetValueOrDefault(offset.Topic)?.Partitions.Count ?? 0);
                bytes += (long)Math.Max(0, offset.Partition + 1 - there) * GroupSizes.Partition;
                reached[offset.Topic] = Math.Max(there, offset.Partition + 1);
            }
        }

        return (added, bytes);
    }

    private static void Keep(ConsumerGroup group, CommittedOffset offset, long at)
    {
        // A member's partition is there; from outside, one of a topic that was made anew takes the place of the earlier one.
        var topic = group.AddTopic(offset.Topic, offset.CreatedAt);
        group.Grow(topic, offset.Partition + 1);
        group.Commit(topic.Partitions[offset.Partition], offset.Offset, offset.Note, at, offset.LeaderEpoch);
    }
}
