using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>
/// Stores the ids of a group's processed records atomically with their results, so that either both or neither survive
/// a crash. A record's id is its partition and offset. <see cref="ResultFiles"/> is a file-based implementation;
/// another option is a database table written in the same transaction as the results.
/// </summary>
/// <remarks>
/// For each partition, a <see cref="GroupConsumer"/> calls open, then any number of lookups and flushes, then close.
/// Calls for different partitions may be concurrent.
/// </remarks>
public interface IProcessedIds
{
    /// <summary>
    /// Opens a newly assigned partition. The consumer requests none of its records until this completes. From then on,
    /// the store must reject results from the partition's previous owners.
    /// </summary>
    /// <param name="partition">The partition and its assignment epoch.</param>
    /// <param name="cancellationToken">Cancelled if the partition is lost or the consumer stops.</param>
    ValueTask OpenAsync(AssignedPartition partition, CancellationToken cancellationToken);

    /// <summary>
    /// Returns whether a record's result is already stored, so that the record is skipped. Must return quickly.
    /// </summary>
    bool Contains(TopicPartition partition, Offset offset);

    /// <summary>
    /// Makes all stored results of a partition durable. The group commits the offset only after this completes, and
    /// then does not read earlier records again.
    /// </summary>
    /// <param name="partition">The partition.</param>
    /// <param name="next">The first offset that is not processed.</param>
    /// <param name="cancellationToken">Cancels the call, in which case the offset is not committed.</param>
    ValueTask FlushAsync(TopicPartition partition, Offset next, CancellationToken cancellationToken);

    /// <summary>
    /// Closes a partition that is no longer assigned. Its next owner reprocesses records whose results were not
    /// flushed.
    /// </summary>
    ValueTask CloseAsync(TopicPartition partition);
}
