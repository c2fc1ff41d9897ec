using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Tests.OldSettings;

internal sealed record DepthLimitsChange
{
    public long? Records { get; init; }

    public long? Bytes { get; init; }

    public long? AgeMs { get; init; }

    public Overflow? Overflow { get; init; }

    public DepthLimits ApplyTo(DepthLimits limits) => limits with
    {
        Records = Records ?? limits.Records,
        Bytes = Bytes ?? limits.Bytes,
        AgeMs = AgeMs ?? limits.AgeMs,
        Overflow = Overflow ?? limits.Overflow,
    };
}
