using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>What became of a batch.</summary>
internal sealed class HandReply : IProduceReply
{
    /// <summary>Null while there is no answer.</summary>
    public ErrorCode? Code { get; private set; }

    /// <summary>How often it was answered.</summary>
    public int Answers { get; private set; }

    public long Offset { get; private set; } = -1;

    public bool IsDuplicate { get; private set; }

    /// <summary>Where each record is, the complement for a duplicate; empty where they stand one behind the other.</summary>
    public IReadOnlyList<long> Offsets { get; private set; } = [];

    /// <summary>Whether the partition had no room for it at first.</summary>
    public bool IsHeld { get; private set; }

    /// <summary>Who was said to lead instead.</summary>
    public (ReplicaId Replica, Term Term) Leader { get; private set; }

    public void Succeed(long baseOffset, bool isDuplicate) =>
        (Code, Offset, IsDuplicate, Answers) = (ErrorCode.None, baseOffset, isDuplicate, Answers + 1);

    public void Hold() => IsHeld = true;

    public void Tell(IReadOnlyList<long> offsets, IReadOnlyList<int> partitions) => Offsets = offsets;

    public void Fail(ErrorCode code, string message) => (Code, Answers) = (code, Answers + 1);

    public void Redirect(string message, ReplicaId leader, Term term) =>
        (Code, Leader, Answers) = (ErrorCode.NotLeader, (leader, term), Answers + 1);
}
