namespace ClusterLog.Broker.State.MessageIds;

/// <summary>Where the newest record with a message id is, and since when.</summary>
/// <param name="Offset">Its offset.</param>
/// <param name="StoredAt">The lowest 32 bits of the time in milliseconds, by the broker's monotonic clock: good for 49 days.</param>
internal readonly record struct MessageIdPlace(long Offset, uint StoredAt)
{
    /// <summary>How long ago that was, in milliseconds.</summary>
    public uint AgeAt(long now) => unchecked((uint)now - StoredAt);
}
