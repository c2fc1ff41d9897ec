namespace ClusterLog.Client;

/// <summary>A subscription's activity in the last minute, as counted by the leaders of its partitions.</summary>
/// <param name="Delivered">The number of deliveries to workers.</param>
/// <param name="Redelivered">The number of those deliveries that were redeliveries.</param>
/// <param name="Acked">The number of records acknowledged.</param>
/// <param name="Failed">The number of failures reported by workers, plus expired leases.</param>
public sealed record SubscriptionActivity(long Delivered, long Redelivered, long Acked, long Failed)
{
    /// <summary>
    /// The number of records produced to the topic, by their producer timestamps; null if unknown. Includes records
    /// that the subscription filters out.
    /// </summary>
    public long? Produced { get; init; }

    /// <summary>The average time from delivery to acknowledgement; null if no records were acknowledged.</summary>
    public TimeSpan? ProcessingTime { get; init; }
}
