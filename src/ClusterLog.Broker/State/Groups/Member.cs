namespace ClusterLog.Broker.State.Groups;

/// <summary>A member of a consumer group, as the coordinator's log has it. Its epochs are indexes of entries of that log.</summary>
/// <param name="number">Who it is in the log: the entry by which it joined; of a static member, by which its first life did.</param>
/// <param name="info">What it says of itself.</param>
/// <param name="index">The entry by which this life of it joined.</param>
internal sealed class Member(long number, MemberInfo info, long index)
{
    public long Number { get; } = number;

    public MemberInfo Info { get; set; } = info;

    /// <summary>The entry that last changed what it may consume.</summary>
    public long Epoch { get; set; } = index;

    /// <summary>The entry as of which its subscription is as it is: a plan made before does not count it.</summary>
    public long SubscribedAt { get; set; } = index;

    /// <summary>
    /// Of a classic member whose partitions the coordinator assigns: the entry of its last join, which is also its
    /// generation. Otherwise 0.
    /// </summary>
    public long JoinedAt { get; set; }

    /// <summary>What it holds: what it may consume, and what it is to let go of and has not yet.</summary>
    public HashSet<GroupPartition> Held { get; } = [];
}
