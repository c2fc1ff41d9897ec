namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// A subscription's expiry, requeue order and lifetime. A default is always null, never 0 or false.
/// </summary>
internal sealed record QueuePolicy(
    long? TtlMs = null,
    bool? DeadLettersDiscards = null,
    bool? RequeuesByOffset = null,
    bool? SkipsIsolation = null,
    long? IdleMs = null,
    bool? AutoDeletes = null)
{
    public static QueuePolicy None { get; } = new();
}
