namespace ClusterLog.Aws.Kinesis;

/// <summary>Kinesis's durations for SubscribeToShard.</summary>
internal sealed record SubscriptionTimes
{
    /// <summary>After this the response ends, and the client subscribes again.</summary>
    public TimeSpan Lifetime { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>An idle subscription gets an event without records this often.</summary>
    public TimeSpan Heartbeat { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>A subscription cannot be taken over until it is this old.</summary>
    public TimeSpan Exclusive { get; init; } = TimeSpan.FromSeconds(5);
}
