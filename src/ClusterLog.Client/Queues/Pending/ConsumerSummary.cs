namespace ClusterLog.Client;

/// <summary>A named consumer in one partition.</summary>
/// <param name="Name">The consumer's name.</param>
/// <param name="Pending">The number of pending records that it holds.</param>
/// <param name="Idle">
/// The time since it last received, waited for, read or claimed records. After a leader change it can be up to a
/// minute too long.
/// </param>
public sealed record ConsumerSummary(string Name, long Pending, TimeSpan Idle);
