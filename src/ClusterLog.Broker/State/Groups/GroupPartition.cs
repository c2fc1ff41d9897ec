namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// One partition as a consumer group sees it: who has it, who is to have it, how far the group has come. It passes from one member
/// to the next in steps that never overlap: revoked, released, granted.
/// </summary>
internal sealed class GroupPartition(GroupTopic topic, int number)
{
    /// <summary>No offset was ever committed.</summary>
    public const long NoOffset = -1;

    public const int NoLeaderEpoch = -1;

    public GroupTopic Topic { get; } = topic;

    public int Number { get; } = number;

    /// <summary>Who may consume it, or has not reported yet to have stopped.</summary>
    public Member? Owner { get; private set; }

    /// <summary>Who is to have it, by the last plan.</summary>
    public Member? Target { get; set; }

    /// <summary>The entry that granted it to its owner: the epoch of the grant, higher than any before it. 0 without an owner.</summary>
    public long GrantedAt { get; private set; }

    /// <summary>The entry from which on its owner is to let go of it; 0 while it is not. It is never taken back.</summary>
    public long RevokedAt { get; private set; }

    /// <summary>The first offset that is not processed, or <see cref="NoOffset"/>.</summary>
    public long Offset { get; private set; } = NoOffset;

    /// <summary>The client's own note with that.</summary>
    public string Note { get; private set; } = string.Empty;

    /// <summary>The leader epoch that a Kafka client committed with the offset.</summary>
    public int LeaderEpoch { get; private set; } = NoLeaderEpoch;

    /// <summary>When it was committed, in Unix milliseconds by the clock of the coordinator's leader.</summary>
    public long CommittedAt { get; private set; }

    /// <summary>Whether a link stored the offset, which it may then also lower.</summary>
    public bool IsCopied { get; set; }

    /// <summary>Whether it is where the plan wants it.</summary>
    /// <param name="isPaused">A paused group keeps its plan, but no member may own anything.</param>
    public bool IsInPlace(bool isPaused) => RevokedAt == 0 && Owner == (isPaused ? null : Target);

    /// <summary>Whether nothing is known of it.</summary>
    public bool IsBlank => Owner is null && Target is null && Offset == NoOffset;

    /// <summary>Takes the next step towards the plan; false where there is none, or its owner has to let go first.</summary>
    public bool Advance(long index, bool isPaused)
    {
        if (IsInPlace(isPaused) || RevokedAt > 0)
        {
            return false;
        }

        if (Owner is null)
        {
            (Owner, GrantedAt) = (Target, index);
            Owner!.Held.Add(this);
        }
        else
        {
            RevokedAt = index;
        }

        Owner.Epoch = index;
        return true;
    }

    /// <summary>Nobody has it any more.</summary>
    public void Release()
    {
        Owner?.Held.Remove(this);
        (Owner, GrantedAt, RevokedAt) = (null, 0, 0);
    }

    public void Commit(long offset, string note, long at, int leaderEpoch)
    {
        IsCopied = false;
        (Offset, Note, CommittedAt, LeaderEpoch) =
            offset == NoOffset ? (NoOffset, string.Empty, 0, NoLeaderEpoch) : (offset, note, at, leaderEpoch);
    }

    /// <summary>Notes that the offset is a link's, which chose it at this time.</summary>
    public void MarkCopied(long chosenAt) => (IsCopied, CommittedAt) = (true, chosenAt);

    /// <summary>Takes over what was captured.</summary>
    public void Restore(Member? owner, Member? target, long grantedAt, long revokedAt)
    {
        (Owner, Target, GrantedAt, RevokedAt) = (owner, target, grantedAt, revokedAt);
        owner?.Held.Add(this);
    }
}
