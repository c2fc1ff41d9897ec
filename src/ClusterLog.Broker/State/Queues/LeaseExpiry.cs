namespace ClusterLog.Broker.State.Queues;

/// <summary>Which leased records may have expired.</summary>
/// <param name="TtlEnd">Records below this offset have outlived the subscription's TTL.</param>
/// <param name="ExpiriesEnd">Records below this offset may have their own expiry times.</param>
internal readonly record struct LeaseExpiry(long TtlEnd, long ExpiriesEnd);
