using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Tests.OldSettings;

internal sealed record DepthLimits
{
    public const long Unlimited = 0;

    public static DepthLimits None { get; } = new();

    public long Records { get; init; }

    public long Bytes { get; init; }

    public long AgeMs { get; init; }

    public Overflow Overflow { get; init; }

    public bool IsSet => this != None;

    public bool IsLimited => Records != Unlimited || Bytes != Unlimited || AgeMs != Unlimited;

    public bool Guards => IsLimited && Overflow != Overflow.DropOldest;

    public bool Sheds => IsLimited && Overflow == Overflow.DropOldest;

    public string? Refuse() => this switch
    {
        { Records: < 0 } => $"depth.records must be at least 1, or none; found {Records}",
        { Bytes: < 0 } => $"depth.bytes must be at least 1, or none; found {Bytes}",
        { AgeMs: < 0 } => $"depth.age must be at least 1 ms, or none; found {AgeMs} ms",
        { Overflow: > Overflow.DropOldest } => $"overflow must be reject, hold or drop-oldest; found number {(int)Overflow}",
        _ => null,
    };
}
