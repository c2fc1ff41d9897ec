namespace ClusterLog.Broker.State.Queues;

/// <summary>Which leased records may have expired.</summary>
/// <param name="TtlEnd">Records below this offset have outlived the subscription's TTL.</param>
/// <param name="ExpiriesEnd">Records below this offset may have their own expiry times.</param>
/// <param name="DueTtlMs">The TTL, if it starts only when a delayed record is due; else 0.</param>
internal readonly record struct LeaseExpiry(long TtlEnd, long ExpiriesEnd, long DueTtlMs = 0)
{
    /// <summary>The leased records whose new due time is less than <see cref="DueTtlMs"/> ago; null for none.</summary>
    public OffsetSet? Rescheduled { get; init; }
}
