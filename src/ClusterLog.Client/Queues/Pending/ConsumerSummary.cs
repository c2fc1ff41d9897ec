namespace ClusterLog.Client;

/// <summary>A named consumer in one partition.</summary>
/// <param name="Name">The consumer's name.</param>
/// <param name="Pending">The number of pending records that it holds.</param>
/// <param name="Idle">
/// The time since it last received, waited for, read or claimed records. After a leader change it can be up to a
/// minute too long.
/// </param>
public sealed record ConsumerSummary(string Name, long Pending, TimeSpan Idle)
{
    /// <summary>Each consumer's total over all partitions, by name.</summary>
    internal static IReadOnlyList<ConsumerSummary> Combine(IEnumerable<PendingSummary> partitions) =>
    [
        .. partitions
            .SelectMany(static partition => partition.Consumers)
            .GroupBy(static consumer => consumer.Name)
            .Select(static all => new ConsumerSummary(
                all.Key, all.Sum(static one => one.Pending), all.Min(static one => one.Idle)))
            .OrderBy(static consumer => consumer.Name, StringComparer.Ordinal),
    ];
}
