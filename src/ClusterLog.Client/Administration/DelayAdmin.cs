using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <summary>
/// Cancels and reschedules delayed records, for all subscriptions of their topic. A call is in time until a
/// subscription has delivered the record, and is safe to repeat. Consumers still read the record as it was sent.
/// Needs Delete on the topic, and feature level 38. Thread safe.
/// </summary>
/// <remarks>
/// Every call throws <see cref="ClusterLogException"/> if it fails. After a timeout or a cancellation, the change may
/// still have been made: repeat the call to find out.
/// </remarks>
public sealed class DelayAdmin
{
    /// <summary>The due time that stands for a cancellation on the wire.</summary>
    private const long Never = 0;

    private static readonly DelayResult NotFound = new(DelayOutcome.NotFound, false, null, null);

    private readonly ClusterAccess _access;

    internal DelayAdmin(ClusterAccess access) => _access = access;

    /// <summary>Cancels a delayed record, so that no worker ever receives it. This cannot be undone.</summary>
    public Task<DelayResult> CancelAsync(DelayedRecord record, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(record);
        return ChangeAsync(record, Never, cancellationToken);
    }

    /// <summary>Gives a delayed record an earlier or later due time. A past time makes it due at once.</summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.InvalidArgument"/>: the record would expire first.
    /// </exception>
    public Task<DelayResult> RescheduleAsync(
        DelayedRecord record, DateTimeOffset deliverAt, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(record);
        return ChangeAsync(record, ToDueTime(deliverAt.ToUnixTimeMilliseconds()), cancellationToken);
    }

    /// <summary>Makes a delayed record due after a time that counts from now, by the brokers' clock.</summary>
    /// <inheritdoc cref="RescheduleAsync(DelayedRecord, DateTimeOffset, CancellationToken)"/>
    public async Task<DelayResult> RescheduleAsync(
        DelayedRecord record, TimeSpan deliverAfter, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(record);
        if (_access.Options.DeadlineRefusal?.Invoke() is { } reason)
        {
            throw new ClusterLogException(ErrorCode.LeaderNotAvailable, reason);
        }

        // The time is fixed once, so that a retry asks for the same one.
        var dueAt = _access.Time.GetUtcNow().ToUnixTimeMilliseconds() + (long)deliverAfter.TotalMilliseconds;

        // A handshake measures the skew, and a new client has had none.
        if (_access.Metadata.Current.FindTopic(record.Topic) is null)
        {
            await _access.RetryAsync(token => _access.Metadata.RefreshAsync().WaitAsync(token), cancellationToken)
                .ConfigureAwait(false);
        }

        return await ChangeAsync(record, ToDueTime(dueAt + _access.Connections.Skew.Milliseconds), cancellationToken)
            .ConfigureAwait(false);
    }

    private static long ToDueTime(long unixMilliseconds) =>
        Math.Clamp(unixMilliseconds, Never + 1, DeliveryAttributes.NotBeforeMax);

    private async Task<DelayResult> ChangeAsync(DelayedRecord record, long dueAt, CancellationToken cancellationToken)
    {
        if (record.MessageId is null)
        {
            var log = new LogAddress(record.Topic, record.Partition, Guid.Empty);
            return await ChangeAtAsync(log, record.Offset, dueAt, cancellationToken).ConfigureAwait(false);
        }

        // Changes go by position, so a retry gets the same answer even after the record is deleted.
        var result = NotFound;
        var matches = await FindAsync(record.Topic, record.MessageId, cancellationToken).ConfigureAwait(false);
        foreach (var (log, found) in matches.OrderBy(static match => match.Found.Timestamp))
        {
            result = await ChangeAtAsync(log, found.Offset, dueAt, cancellationToken).ConfigureAwait(false);
        }

        return result;
    }

    private async Task<DelayResult> ChangeAtAsync(
        LogAddress log, long offset, long dueAt, CancellationToken cancellationToken)
    {
        var partition = new TopicPartition(log.Topic, log.Partition);
        var response = await _access.AskLeaderAsync<ChangeDelayRequest, ChangeDelayResponse>(
            partition, new(log, offset, dueAt), cancellationToken).ConfigureAwait(false);
        if (response.Outcome == DelayOutcome.NotFound)
        {
            return NotFound;
        }

        var wanted = dueAt == Never ? DelayOutcome.Cancelled : DelayOutcome.Rescheduled;
        return new(response.Outcome, response.Outcome == wanted, partition, new Offset(offset));
    }

    /// <summary>Searches every partition up to the end that it had when its search began.</summary>
    private async Task<List<(LogAddress Log, FoundDelayed Found)>> FindAsync(
        string topic, string messageId, CancellationToken cancellationToken)
    {
        List<(LogAddress, FoundDelayed)> matches = [];
        var topicId = Guid.Empty;
        var partitionCount = 1;
        for (var partition = 0; partition < partitionCount; partition++)
        {
            var end = long.MaxValue;
            for (var next = 0L; next < end;)
            {
                var request = new FindDelayedRequest(new(topic, partition, topicId), messageId, next);
                var response = await _access.AskLeaderAsync<FindDelayedRequest, FindDelayedResponse>(
                    new(topic, partition), request, cancellationToken).ConfigureAwait(false);
                topicId = response.TopicId;
                partitionCount = Math.Max(partitionCount, response.PartitionCount);
                next = response.Next;
                end = Math.Min(end, response.End);
                var log = new LogAddress(topic, partition, topicId);
                matches.AddRange(response.Records.Select(found => (log, found)));
            }
        }

        return matches;
    }
}
