using System.Collections.Immutable;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// Keeps a tenant with a limit on definitions from filling a group coordinator. The leader checks before it proposes,
/// because the replicas of a coordinator learn of a tenant at different times. Pure.
/// </summary>
internal static class TenantGroupShare
{
    /// <summary>The error for a command that adds a group, member or offset beyond the share; otherwise null.</summary>
    public static string? Refuse(GroupTable table, GroupCommand command, GroupLimits limits, MetadataSnapshot metadata)
    {
        var groupsMax = Math.Max(1, limits.GroupsMax / SecurityLimits.TenantShares);
        var bytesMax = limits.BytesMax / SecurityLimits.TenantShares;
        var name = GroupTable.NameOf(command);
        var group = table.Groups.GetValueOrDefault(name);
        var mayExceed = table.SizeBytes >= bytesMax || (group is null && table.Groups.Count >= groupsMax);
        if (!mayExceed
            || metadata.Security.Tenants.Of(name) is not { Limits.Definitions: > 0 } tenant
            || !Grows(group, command, metadata))
        {
            return null;
        }

        var owned = table.Groups.Values.Where(one => TenantTable.Owns(tenant, one.Name)).ToList();
        var bytes = owned.Sum(static one => one.SizeBytes + (one.Classic?.SizeBytes ?? 0));
        var use = group is null && owned.Count >= groupsMax ? $"{owned.Count} of its {groupsMax} groups"
            : bytes >= bytesMax ? $"{bytes} of its {bytesMax} bytes"
            : null;
        return use is null
            ? null
            : $"Tenant '{tenant.Name}' uses {use} on the coordinator of group '{name}'. Delete unused groups.";
    }

    private static bool Grows(ConsumerGroup? group, GroupCommand command, MetadataSnapshot metadata) => command switch
    {
        JoinCommand join => IsNew(group, join.Member),
        KafkaJoinCommand join => IsNew(group, join.Member),
        CommitCommand commit => Grows(group, commit.Offsets, metadata),
        KafkaCommitCommand commit => Grows(group, commit.Offsets, metadata),
        _ => false,
    };

    private static bool IsNew(ConsumerGroup? group, MemberInfo member) =>
        group is null || !(group.Members.ContainsKey(member.Id) || group.FindInstance(member.InstanceId) is not null);

    // Only a restore commits offsets of a topic that is being restored, and limits do not apply to it.
    private static bool Grows(
        ConsumerGroup? group, ImmutableArray<CommittedOffset> offsets, MetadataSnapshot metadata) =>
        offsets.Any(offset =>
            !(group?.Topics.GetValueOrDefault(offset.Topic)?.Find(offset.Partition)?.Note.Length >= offset.Note.Length)
            && metadata.Topics.GetValueOrDefault(offset.Topic) is not { Config.IsRestoring: true });
}
