namespace ClusterLog.Broker.State.Metadata;

/// <summary>Which limits of depth are to be others; null where one stays. Immutable.</summary>
internal sealed record DepthLimitsChange
{
    public long? Records { get; init; }

    public long? Bytes { get; init; }

    public long? AgeMs { get; init; }

    public Overflow? Overflow { get; init; }

    /// <summary>The limits with this change. Whether they can be used is <see cref="DepthLimits.Refuse"/>'s to say.</summary>
    public DepthLimits ApplyTo(DepthLimits limits) => limits with
    {
        Records = Records ?? limits.Records,
        Bytes = Bytes ?? limits.Bytes,
        AgeMs = AgeMs ?? limits.AgeMs,
        Overflow = Overflow ?? limits.Overflow,
    };
}
