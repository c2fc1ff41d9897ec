using ClusterLog.Client.Logs;

namespace ClusterLog.Client;

/// <content>Access to records by id.</content>
public sealed partial class ClusterLogClient
{
    private readonly LogWatcher _logWatcher;

    /// <summary>Gives access to a partition's records by id. It sends no request.</summary>
    /// <param name="topic">The topic's name.</param>
    /// <param name="partition">The partition's number.</param>
    /// <param name="topicId">The <see cref="TopicDescription.Id"/> that the topic must have; empty for any.</param>
    public RecordLog GetLog(string topic, int partition = 0, Guid topicId = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(topic);
        ArgumentOutOfRangeException.ThrowIfNegative(partition);
        return new RecordLog(_access, new(topic, partition), topicId);
    }

    /// <summary>
    /// Reads the first page of several ranges, and waits while all of them are empty. To get only new records, start a
    /// range after <see cref="RecordLogDescription.LastId"/>.
    /// </summary>
    /// <param name="reads">Logs of this client, each with a range.</param>
    /// <param name="wait">How long to wait for a record; <see cref="Timeout.InfiniteTimeSpan"/> for no limit.</param>
    /// <param name="cancellationToken">Cancels the call. No record is lost, because reading changes nothing.</param>
    /// <returns>One page per range. All are empty if the time has passed.</returns>
    public Task<IReadOnlyList<RecordPage>> ReadLogsAsync(
        IReadOnlyList<(RecordLog Log, RecordRange Range)> reads,
        TimeSpan wait,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(reads);
        return _logWatcher.ReadAsync(reads, wait, cancellationToken);
    }
}
