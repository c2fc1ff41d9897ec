using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Groups;

/// <summary>What the leader of a coordinator knows of a member beside the log: when it was heard, and who waits. Owned by the shard.</summary>
internal sealed class Session(string group, Member member)
{
    /// <summary>
    /// A deposed leader that is cut off renews sessions until it steps down, up to two election timeouts later. Its
    /// members consume for a session from then on.
    /// </summary>
    private const int DeposedLeaderMilliseconds = 2_000;

    /// <summary>
    /// Kafka's default session. A client may wait for a frozen broker until its request timeout, 30 s by default,
    /// however short its session is.
    /// </summary>
    private const int KafkaFailoverMilliseconds = 45_000;

    public string Group { get; } = group;

    public Member Member { get; } = member;

    /// <summary>When the member is taken for gone, unless it is heard before.</summary>
    public long EndsAt { get; private set; }

    /// <summary>
    /// Whether the session had ended at the last look. The member goes if it has at the next one too: where this broker itself stood
    /// still, what its members have sent is only now read.
    /// </summary>
    public bool IsMissed { get; set; }

    /// <summary>Until then an inherited classic member may be silent, unless its group is rebalancing.</summary>
    public long GraceEndsAt { get; private set; } = long.MinValue;

    /// <summary>For the table: when the session is looked at next.</summary>
    public long LookAt { get; set; }

    /// <summary>The highest epoch that the member has said to have seen: a heartbeat with a lower one was sent before.</summary>
    public long SeenEpoch { get; set; }

    /// <summary>What it was last reported to have let go of, until that is in the log.</summary>
    public UnattendedProposal? Releasing { get; set; }

    /// <summary>The member's last heartbeat, if its answer is held back.</summary>
    public HeldHeartbeat? Held { get; private set; }

    /// <summary>A classic member waits for its join or sync and cannot send heartbeats, so its session does not end.</summary>
    public bool IsWaiting { get; set; }

    /// <summary>The partitions that a KIP-848 member was sent and has not reported released; null before its first heartbeat here.</summary>
    public HashSet<GroupPartition>? Consumed { get; set; }

    /// <summary>The oldest revocation that a KIP-848 member has not acknowledged, and when it was told.</summary>
    public (long Epoch, long Since) Revoking { get; set; }

    /// <summary>The member lives: it has a whole session from now on.</summary>
    public void Renew(long nowMilliseconds)
    {
        EndsAt = nowMilliseconds + Member.Info.SessionMs;
        GraceEndsAt = long.MinValue;
        IsMissed = false;
    }

    /// <summary>The member joined under an earlier leader, and needs time to find this one.</summary>
    public void Inherit(long nowMilliseconds)
    {
        var sessionMs = Member.Info.SessionMs;
        if (Member.Info.Kafka is ClassicMember)
        {
            // Java's client keeps looking. But librdkafka joins with a new id, and that rebalance waits for this one.
            GraceEndsAt = nowMilliseconds + KafkaFailoverMilliseconds;
        }
        else if (Member.Info.Kafka is not null)
        {
            sessionMs = Math.Max(sessionMs, KafkaFailoverMilliseconds);
        }

        EndsAt = nowMilliseconds + sessionMs + DeposedLeaderMilliseconds;
    }

    public void Hold(HeldHeartbeat? heartbeat)
    {
        Held?.Overtake();
        Held = heartbeat;
    }

    /// <summary>Answers whoever waits: there is news, or this replica is not to tell it.</summary>
    public void Wake()
    {
        Held?.End();
        Held = null;
    }
}
