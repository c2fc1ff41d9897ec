using ClusterLog.Broker.State.Keys;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.MessageIds;

/// <summary>
/// Has the message ids that partitions have no room for in memory. A cache of the logs: what it loses is read there again. Thread safe, and
/// in order: who asks is told of all that was added before, and hears it before those who ask later.
/// </summary>
internal interface IMessageIdArchive
{
    /// <summary>Whether it has as many ids as it may have: partitions are to take no new ones, if they can help it.</summary>
    bool IsFull { get; }

    /// <summary>Changes when the archive has lost what it had.</summary>
    int Life { get; }

    /// <summary>Takes ids of a partition, in the order in which they came.</summary>
    /// <param name="group">The partition's group.</param>
    /// <param name="ids">The ids, and where they are; the caller's no more.</param>
    /// <param name="windowMs">For how long they count, in milliseconds.</param>
    void Add(GroupId group, IReadOnlyList<(KeyDigest Id, MessageIdPlace Place)> ids, long windowMs);

    /// <summary>Looks for ids.</summary>
    /// <param name="group">The partition's group.</param>
    /// <param name="ids">The ids; the default for none.</param>
    /// <param name="answer">Is called on any thread with what was found of each, as of the <see cref="Life"/> that is given with it.</param>
    void Find(GroupId group, KeyDigest[] ids, Action<MessageIdPlace?[], int> answer);
}
