namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// How much may wait in each partition: of a subscription the records that no worker has, of a topic all that it holds. At a limit no
/// further batch is taken, so the last one may go beyond. Immutable; part of the replicated metadata.
/// </summary>
internal sealed record DepthLimits
{
    /// <summary>What stands for "no limit".</summary>
    public const long Unlimited = 0;

    /// <summary>What a subscription or a topic has whose creator says nothing. Never change it.</summary>
    public static DepthLimits None { get; } = new();

    /// <summary>Records; 0, the default, for any number.</summary>
    public long Records { get; init; }

    /// <summary>Bytes as they are stored, about; 0, the default, for any number.</summary>
    public long Bytes { get; init; }

    /// <summary>Milliseconds since the oldest of them was produced; 0, the default, for any time.</summary>
    public long AgeMs { get; init; }

    /// <summary>What happens at a limit; default reject.</summary>
    public Overflow Overflow { get; init; }

    /// <summary>Whether there is any limit.</summary>
    public bool IsLimited => Records != Unlimited || Bytes != Unlimited || AgeMs != Unlimited;

    /// <summary>Whether producers may have to wait for it.</summary>
    public bool Guards => IsLimited && Overflow != Overflow.DropOldest;

    /// <summary>Whether the oldest records are given up for it.</summary>
    public bool Sheds => IsLimited && Overflow == Overflow.DropOldest;

    /// <summary>The limits that remain if some room is taken; null if one of them is used up.</summary>
    public DepthLimits? Less(long records, long bytes)
    {
        if (records == 0 && bytes == 0)
        {
            return this;
        }

        if ((Records != Unlimited && records >= Records) || (Bytes != Unlimited && bytes >= Bytes))
        {
            return null;
        }

        return this with
        {
            Records = Records == Unlimited ? Unlimited : Records - records,
            Bytes = Bytes == Unlimited ? Unlimited : Bytes - bytes,
        };
    }
}
