using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.State.Groups;

/// <summary>A member's heartbeat, as its coordinator looks at it: again and again, until there is an answer.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Member">What the member says of itself.</param>
/// <param name="Epoch">That of the last answer that it has acted on; 0 = it joins.</param>
/// <param name="Owned">What it consumes.</param>
/// <param name="WaitMs">How long the answer may be held back.</param>
internal sealed record Heartbeat(string Group, MemberInfo Member, long Epoch, IReadOnlyList<TopicPartitions> Owned, int WaitMs)
{
    /// <summary>Whether the assignment carries topic ids.</summary>
    public bool WantsIds { get; init; }

    /// <summary>For how long it has been here.</summary>
    public long WaitedMs { get; init; }

    /// <summary>Whether it was looked at before: then it is no new sign of life, and nobody is taken in by it a second time.</summary>
    public bool IsSeen { get; init; }

    /// <summary>How it was last held; null where it was not.</summary>
    public HeldHeartbeat? Held { get; init; }

    /// <summary>Whether the member reports to be without a partition that it is to let go of: it has seen that, and does not name it.</summary>
    public bool IsWithout(GroupPartition partition, HashSet<(string Topic, int Partition)> owned) =>
        partition.RevokedAt > 0 && Epoch >= partition.RevokedAt && !owned.Contains((partition.Topic.Name, partition.Number));
}
