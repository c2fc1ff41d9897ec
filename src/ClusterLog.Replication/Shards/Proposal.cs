using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Replication.Shards;

/// <summary>Someone who waits for an entry that this replica proposed as leader.</summary>
internal abstract class Proposal : Waiting
{
    // How many have it until its entry is applied, or durable.
    private int _keepers;

    /// <summary>Where the entry stands, once proposed.</summary>
    public LogIndex Index { get; private set; }

    /// <summary>The term that it was proposed in; the entry at <see cref="Index"/> is ours only if it still has it.</summary>
    public Term Term { get; private set; }

    /// <summary>True when the leader's own disk is enough and the majority need not be waited for.</summary>
    public virtual bool CompletesWhenDurableHere => false;

    /// <summary>What to answer when leadership was lost before the entry was known to be committed (raft-notes rule 12).</summary>
    public virtual ErrorCode CodeWhenOutcomeUnknown => ErrorCode.RequestTimedOut;

    public void Place(LogEntry entry)
    {
        Index = entry.Index;
        Term = entry.Term;
    }

    /// <summary>The replica no longer leads. A proposal that stays unanswered waits for its entry's outcome.</summary>
    public virtual void OnLeadershipLost(string message) => Fail(CodeWhenOutcomeUnknown, message);

    /// <summary>To be called by whoever keeps it once it is proposed.</summary>
    public void Keep() => _keepers++;

    /// <summary>
    /// One who has kept it will not touch it again. Who drops it without saying so leaves it to the collector, and does no
    /// harm.
    /// </summary>
    public void LetGo()
    {
        if (--_keepers == 0 && IsAnswered)
        {
            OnUnused();
        }
    }

    /// <summary>It was proposed and answered, and nobody has it any more.</summary>
    protected virtual void OnUnused()
    {
    }
}
