using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>How a produce request is answered. Called once, on the shard's thread; must not block.</summary>
internal interface IProduceReply
{
    void Succeed(long baseOffset, bool isDuplicate);

    void Fail(ErrorCode code, string message);

    /// <summary>The batch waits for room in the partition, until its deadline at most. The answer follows.</summary>
    void Hold()
    {
    }

    /// <summary>What waits in the partition, where that was asked for. <see cref="Succeed"/> follows.</summary>
    void Tell(ReportedBacklog backlog)
    {
    }

    /// <summary>
    /// Where each record is, as in <see cref="ProduceResponse.Offsets"/>, of a batch of which some were there before. <see cref="Succeed"/>
    /// follows.
    /// </summary>
    /// <param name="partitions">As <see cref="ProduceResponse.Partitions"/>.</param>
    void Tell(IReadOnlyList<long> offsets, IReadOnlyList<int> partitions)
    {
    }

    /// <summary>The partition's first offset, and the batch's time if the broker set it.</summary>
    void Tell(long logStart, long? appendTime)
    {
    }

    /// <summary>The partition that has the batch. It may be read until <see cref="Succeed"/> returns.</summary>
    void Tell(Partition partition)
    {
    }

    /// <summary>Nothing was appended: another replica leads the partition in a term.</summary>
    void Redirect(string message, ReplicaId leader, Term term) => Fail(ErrorCode.NotLeader, message);
}
