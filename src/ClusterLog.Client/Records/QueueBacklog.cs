namespace ClusterLog.Client;

/// <summary>
/// A partition's backlog for the subscription that is furthest behind in it. Brokers report it to producers that set
/// <see cref="ProducerOptions.ReportBacklog"/>.
/// </summary>
/// <param name="Subscription">The subscription's name.</param>
/// <param name="Records">The number of records not held by a worker: new, delayed and awaiting redelivery.</param>
/// <param name="Oldest">
/// The approximate time at which the oldest of them was produced; null if there is none or it is unknown.
/// </param>
/// <param name="GrowthPerSecond">
/// The recent growth of the backlog, in records per second; negative if it is shrinking.
/// </param>
/// <param name="TimeToDrain">
/// The estimated time to clear the backlog at the workers' recent rate; null if it is unknown or the workers are idle.
/// </param>
public sealed record QueueBacklog(
    string Subscription, long Records, DateTimeOffset? Oldest, double GrowthPerSecond, TimeSpan? TimeToDrain);
