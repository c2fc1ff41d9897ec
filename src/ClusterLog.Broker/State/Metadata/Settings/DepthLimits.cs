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

    /// <summary>Whether it says anything, so that only brokers of <see cref="Foundation.Features.FeatureLevel.QueueControl"/> know it.</summary>
    public bool IsSet => this != None;

    /// <summary>Whether there is any limit.</summary>
    public bool IsLimited => Records != Unlimited || Bytes != Unlimited || AgeMs != Unlimited;

    /// <summary>Whether producers may have to wait for it.</summary>
    public bool Guards => IsLimited && Overflow != Overflow.DropOldest;

    /// <summary>Whether the oldest records are given up for it.</summary>
    public bool Sheds => IsLimited && Overflow == Overflow.DropOldest;

    /// <summary>What is wrong with it, in words; null when it can be used. Part of the replicated state machine.</summary>
    public string? Refuse() => this switch
    {
        { Records: < 0 } => $"depth.records must be at least 1, or none; found {Records}",
        { Bytes: < 0 } => $"depth.bytes must be at least 1, or none; found {Bytes}",
        { AgeMs: < 0 } => $"depth.age must be at least 1 ms, or none; found {AgeMs} ms",
        { Overflow: > Overflow.DropOldest } => $"overflow must be reject, hold or drop-oldest; found number {(int)Overflow}",
        _ => null,
    };
}
