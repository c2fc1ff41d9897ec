using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>Options for <see cref="NamedConsumer.ClaimAsync"/>.</summary>
public sealed record ClaimOptions
{
    /// <summary>
    /// Claims only records whose last delivery was at least this long ago; default zero. A claim resets that time, so
    /// of several consumers that compete with a minimum above zero, one wins.
    /// </summary>
    public TimeSpan IdleMin { get; init; }

    /// <summary>The idle time that the claimed records get; default zero.</summary>
    public TimeSpan Idle { get; init; }

    /// <summary>The delivery time that they get, instead of <see cref="Idle"/>. A future time means now.</summary>
    public DateTimeOffset? DeliveredAt { get; init; }

    /// <summary>The delivery count that they get; default null, which adds one.</summary>
    public int? Deliveries { get; init; }

    /// <summary>Whether to return no content. Such a claim does not count as a delivery.</summary>
    public bool OffsetsOnly { get; init; }

    /// <summary>Whether records that exist and are not pending become pending too.</summary>
    public bool Force { get; init; }

    /// <summary>
    /// Also skips all undelivered records below this offset. Needs the Alter right on the subscription. Default null.
    /// </summary>
    public Offset? AdvanceTo { get; init; }
}
