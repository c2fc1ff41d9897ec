using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>Applies a <see cref="KafkaGroupCommand"/> to a table. Deterministic, and never throws.</summary>
internal static class KafkaCommands
{
    public static GroupResult Apply(GroupTable table, KafkaGroupCommand command, long index)
    {
        var group = table.Groups.GetValueOrDefault(command.Group);
        switch (command)
        {
            case KafkaJoinCommand join:
                return Join(table, group, join, index);
            case SyncCommand sync:
                return KafkaRules.RefuseSync(group, sync.Claim) ?? group!.Classic!.Sync(sync, table.SizeBytes, index);
            case KafkaCommitCommand commit:
                var isReset = commit is { Claim.Generation: < 0, Transaction: null };
                return KafkaRules.RefuseCommit(group, commit)
                    ?? (isReset ? PauseRules.RefuseReset(table, group, commit.Offsets) : null)
                    ?? table.Store(new(commit.Group, string.Empty, commit.At, commit.Limits, commit.Offsets) { Transaction = commit.Transaction }, group, member: null);
            case DeleteOffsetsCommand delete:
                return group is null ? GroupTable.Unknown(delete.Group) : DeleteOffsets(group, delete);
            case PhaseTimeoutCommand timeout when group?.Classic?.PhaseAt == timeout.PhaseAt:
                group.UsedAt = timeout.At;
                group.Classic.TimeOut(index);
                return GroupResult.Done;
            default:
                return GroupResult.Done;
        }
    }

    // Unlike a native member, a departed one may return under the same id: KIP-848 clients keep theirs for life.
    private static GroupResult Join(GroupTable table, ConsumerGroup? group, KafkaJoinCommand command, long index)
    {
        var info = command.Member;
        var earlier = group?.Members.GetValueOrDefault(info.Id) ?? group?.FindInstance(info.InstanceId);
        var before = earlier?.Info;
        var growth = before is null ? 0 : GroupSizes.Of(info) - GroupSizes.Of(before);
        var refusal = KafkaRules.RefuseJoin(group, command, earlier)
            ?? PauseRules.RefuseJoin(group, info)
            ?? (before is null ? table.RefuseMore(new JoinCommand(command.Group, info, command.At, command.Limits), group) : null)
            ?? (growth > 0 && table.SizeBytes + growth > command.Limits.BytesMax ? table.TooManyBytes(command.Group) : null);
        if (refusal is null && GroupMigration.IsUpgrade(group, info))
        {
            refusal = GroupMigration.Upgrade(table, group!, command, index);
        }

        if (refusal is not null)
        {
            return refusal;
        }

        group ??= table.Add(command.Group);
        var isServerAssigned = info.Kafka is not ClassicMember || group is { Classic: null, Members.Count: > 0 };
        group.UsedAt = command.At;
        group.IsShare = info.Kafka is ShareMember;
        group.Classic = isServerAssigned ? null : group.Classic ?? new(group) { Generation = table.RetiredGeneration };
        if (earlier is null)
        {
            group.Join(info, index);
        }
        else if (earlier.Info.Id == info.Id)
        {
            group.Update(earlier, info, index);
        }
        else
        {
            group.Replace(earlier, info, index);
        }

        if (isServerAssigned && info.Kafka is ClassicMember)
        {
            group.Members[info.Id].JoinedAt = index;
            GroupMigration.DowngradeIfDue(group, index);
        }

        group.Classic?.OnJoined(group.Members[info.Id], before, index);
        return GroupResult.Done;
    }

    private static GroupResult DeleteOffsets(ConsumerGroup group, DeleteOffsetsCommand command)
    {
        if (group is { Members.Count: > 0, Classic.ProtocolType: not ClassicGroup.ConsumerType })
        {
            return new(ErrorCode.GroupNotEmpty, $"Group '{group.Name}' has members whose subscriptions are unknown.");
        }

        var result = GroupResult.Done with { Partitions = [.. command.Topics.Select(topic => DeleteOffsets(group, topic))] };
        group.DropBlankTopics();
        return result;
    }

    private static ErrorCode DeleteOffsets(ConsumerGroup group, TopicPartitions topic)
    {
        if (group.Members.Values.Any(member => member.Info.Subscription.Includes(topic.Topic)))
        {
            return ErrorCode.GroupNotEmpty;
        }

        foreach (var partition in topic.Partitions.Select(number => group.FindPartition(topic.Topic, number)).OfType<GroupPartition>())
        {
            group.Commit(partition, GroupPartition.NoOffset, string.Empty, at: 0);
        }

        return ErrorCode.None;
    }
}
