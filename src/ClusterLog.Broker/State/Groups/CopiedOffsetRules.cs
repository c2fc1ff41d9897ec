using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// Decides which of a link's offsets a group takes. Part of the replicated state machine. Invariants: a topic that
/// local members consume is not touched; a locally committed offset never falls; no offset that was stored after a copy
/// was chosen is replaced by that copy.
/// </summary>
internal static class CopiedOffsetRules
{
    /// <summary>Stores what it can. An error in the result explains the offsets that it left out.</summary>
    public static GroupResult Apply(GroupTable table, CopyOffsetsCommand command)
    {
        var (copy, group) = (command.Copy, table.Groups.GetValueOrDefault(command.Copy.Name));
        var (changes, result) = Plan(table, command);
        if (changes.Count > 0)
        {
            var local = changes.ConvertAll(one => IsLocal(group?.FindPartition(one.Topic, one.Partition), one));
            var commit = new CommitCommand(copy.Name, string.Empty, command.At, command.Limits, [.. changes]);
            if (table.Store(commit, group, member: null) is { Error: not ErrorCode.None } refusal)
            {
                return refusal;
            }

            group = table.Groups[copy.Name];
            foreach (var (change, _) in changes.Zip(local).Where(static one => !one.Second))
            {
                group.FindPartition(change.Topic, change.Partition)?.MarkCopied(copy.ChosenAt);
            }
        }

        if (group is not null && ChangesPause(group, copy))
        {
            group.IsPauseCopied = copy.IsPaused;
            group.IsPaused = group.Members.Count == 0 ? copy.IsPaused : group.IsPaused;
            group.UsedAt = command.At;
        }

        return result;
    }

    /// <summary>The result of a command that would change nothing, and so needs no log entry; otherwise null.</summary>
    public static GroupResult? Preview(GroupTable table, CopyOffsetsCommand command)
    {
        var group = table.Groups.GetValueOrDefault(command.Copy.Name);
        if (ShareRules.RefuseOtherType(group, command) is { } refusal)
        {
            return refusal;
        }

        var (changes, result) = Plan(table, command);
        return changes.Count > 0 || (group is not null && ChangesPause(group, command.Copy)) ? null : result;
    }

    public static GroupResult Adopt(GroupTable table, AdoptOffsetsCommand command)
    {
        if (table.Groups.TryGetValue(command.Group, out var group) && group.UsedAt == command.UsedAt)
        {
            group.UsedAt = command.At;
            foreach (var partition in group.Topics.Values.SelectMany(static topic => topic.Partitions))
            {
                partition.IsCopied = false;
            }
        }

        return GroupResult.Done;
    }

    /// <summary>
    /// What a leader proposes for a group whose retention has ended; null to keep the group. Copied offsets stay while
    /// their topic is a mirror, and then for another retention period.
    /// </summary>
    public static GroupCommand? Expire(ConsumerGroup group, MetadataSnapshot metadata, long unixNow)
    {
        var copied = group.Topics.Values.Where(static topic => topic.Partitions.Any(static one => one.IsCopied));
        return !copied.Any() ? new ForgetCommand(group.Name, group.UsedAt)
            : copied.Any(MayBeMirror) ? null
            : new AdoptOffsetsCommand(group.Name, group.UsedAt, unixNow);

        bool MayBeMirror(GroupTopic topic) => topic.CreatedAt > (long)metadata.Version.Value
            || metadata.Topics.GetValueOrDefault(topic.Name) is { Config.IsMirror: true };
    }

    private static (List<CommittedOffset> Changes, GroupResult Result) Plan(
        GroupTable table, CopyOffsetsCommand command)
    {
        var (copy, group) = (command.Copy, table.Groups.GetValueOrDefault(command.Copy.Name));
        var (changes, result) = (new List<CommittedOffset>(), GroupResult.Done);
        foreach (var offsets in copy.Offsets.GroupBy(static offset => (offset.Topic, offset.CreatedAt)))
        {
            var topic = group?.Topics.GetValueOrDefault(offsets.Key.Topic);
            if (group is not null && IsConsumed(table, group, offsets.Key.Topic))
            {
                result = new(ErrorCode.GroupNotEmpty, $"It has members here that consume '{offsets.Key.Topic}'.");
                continue;
            }

            foreach (var offset in offsets.Where(offset => !(topic?.CreatedAt > offset.CreatedAt)))
            {
                var stored = topic?.CreatedAt == offset.CreatedAt ? topic.Find(offset.Partition) : null;
                if (ChangeOf(stored, offset) is not { } change)
                {
                    continue;
                }

                if (stored is not null && IsNewer(stored, command))
                {
                    result = new(ErrorCode.TooManyRequests, $"An offset of group '{copy.Name}' has just changed.");
                    continue;
                }

                changes.Add(change);
            }
        }

        return (changes, result);
    }

    private static CommittedOffset? ChangeOf(GroupPartition? stored, CopiedOffset copy)
    {
        var current = stored?.Offset ?? GroupPartition.NoOffset;
        var isCopied = stored is { IsCopied: true };
        var next = Math.Max(copy.Lowest, isCopied ? Math.Min(current, copy.Highest) : current);
        var note = next == copy.Highest ? copy.Note : string.Empty;
        return next != current || (isCopied && copy.Lowest == copy.Highest && note != stored!.Note)
            ? new(copy.Topic, copy.CreatedAt, copy.Partition, Epoch: 0, next, note)
            : null;
    }

    // A time after the command's own comes from a clock that was wrong, and must not block the link.
    private static bool IsNewer(GroupPartition stored, CopyOffsetsCommand command) => stored.IsCopied
        ? stored.CommittedAt > command.Copy.ChosenAt && stored.CommittedAt <= command.At
        : stored.Offset != GroupPartition.NoOffset && stored.CommittedAt >= command.Copy.ChosenAt;

    private static bool IsLocal(GroupPartition? stored, CommittedOffset change) =>
        stored is { IsCopied: false, Offset: not GroupPartition.NoOffset }
        && stored.Topic.CreatedAt == change.CreatedAt;

    // A member whose subscription is empty or unreadable may consume any topic.
    private static bool IsConsumed(GroupTable table, ConsumerGroup group, string topic) =>
        table.PendingOf(group.Name).Any(pending => pending.Topic == topic)
        || (!group.AllowsReset && group.Members.Values.Any(member => member.Info.Subscription.IsEmpty
            || member.Info.Subscription.Includes(topic)
            || member.Held.Any(held => held.Topic.Name == topic)
            || (member.Info.Kafka is ClassicMember classic
                && ClassicMetadata.Of(classic)?.Partitions.Any(owned => owned.Topic == topic) is true)));

    // Only a change at the source counts, and only the link's own pause is lifted, so an operator's choice stands.
    private static bool ChangesPause(ConsumerGroup group, CopiedGroup copy) => copy.IsPaused
        ? group is { IsPauseCopied: false, IsPaused: false, Members.Count: 0 }
        : group.IsPauseCopied;
}
