using ClusterLog.Client.Groups;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <content>Offsets that the application commits.</content>
public sealed partial class GroupConsumer
{
    /// <summary>
    /// Commits all records that the enumeration has returned, including the current one. With a handler, commits only
    /// processed records, which excludes the current one; use
    /// <see cref="CommitAsync(ConsumedRecord, CancellationToken)"/> to include it. Skips partitions that were lost
    /// earlier and already reported to <see cref="GroupConsumerOptions.OnLost"/>.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait; the offsets may still be committed.</param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.StaleEpoch"/>: some partitions were lost and their offsets were not committed; all others
    /// were. With any other code, possibly nothing was committed, and the next commit includes these offsets.
    /// </exception>
    public async Task CommitAsync(CancellationToken cancellationToken = default)
    {
        var partitions = _assignment.GetAll();
        if (!_hasHandler)
        {
            Array.ForEach(partitions, static partition => partition.FinishAll());
        }

        ThrowIfLost(await _committer.CommitProcessedAsync(partitions, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>
    /// Commits a partition up to and including this record, so that it and all earlier records count as processed. With
    /// <see cref="HandlerOptions.Workers"/>, earlier records may still be in progress, and would not be redelivered
    /// after a crash.
    /// </summary>
    /// <param name="record">A record that this consumer has delivered.</param>
    /// <param name="cancellationToken">Cancels the wait; the offset may still be committed.</param>
    /// <exception cref="ClusterLogException">See <see cref="CommitAsync(CancellationToken)"/>.</exception>
    public Task CommitAsync(ConsumedRecord record, CancellationToken cancellationToken = default)
    {
        if (record.IsRedriven)
        {
            // Its old offset would move the group back. It is acknowledged when its handler returns.
            return Task.CompletedTask;
        }

        var offsets = new Dictionary<TopicPartition, Offset> { [record.Partition] = record.Offset + 1 };
        return CommitAsync(offsets, record.TopicId, cancellationToken);
    }

    /// <summary>
    /// Commits the given offsets. Each is the offset of the partition's last processed record plus 1.
    /// </summary>
    /// <param name="offsets">The offsets by partition. None may be beyond what the consumer has delivered.</param>
    /// <param name="cancellationToken">Cancels the wait; the offsets may still be committed.</param>
    /// <exception cref="ArgumentOutOfRangeException">
    /// An offset is negative or beyond what the consumer has delivered. Nothing is committed.
    /// </exception>
    /// <exception cref="ClusterLogException">See <see cref="CommitAsync(CancellationToken)"/>.</exception>
    public Task CommitAsync(IReadOnlyDictionary<TopicPartition, Offset> offsets, CancellationToken cancellationToken = default) =>
        CommitAsync(offsets, Guid.Empty, cancellationToken);

    private async Task CommitAsync(IReadOnlyDictionary<TopicPartition, Offset> offsets, Guid topicId, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(offsets);
        var found = new List<OffsetToKeep>();
        var lost = new List<TopicPartition>();
        foreach (var (id, offset) in offsets)
        {
            ArgumentOutOfRangeException.ThrowIfNegative(offset.Value, nameof(offsets));
            var partition = _assignment.Find(id);
            if (partition is null
                || TopicIds.Differ(topicId, partition.TopicId)
                || (offset.Value > partition.HandedOut && _assignment.HasHandedOutBefore(id, offset.Value)))
            {
                lost.Add(id);
                continue;
            }

            if (offset.Value > partition.HandedOut)
            {
                throw new ArgumentOutOfRangeException(
                    nameof(offsets),
                    offset,
                    $"Cannot commit past offset {partition.HandedOut} of {id}, the next offset to be delivered.");
            }

            found.Add(new OffsetToKeep(partition, offset.Value));
        }

        // Else the consumer's own commits, which know nothing of this one, would take it back.
        found.ForEach(static keep => keep.Partition.FinishBefore(keep.Offset));
        var refused = await _committer.CommitAsync(() => found, cancellationToken).ConfigureAwait(false);
        ThrowIfLost([.. lost, .. refused.Select(static partition => partition.Id)]);
    }

    private static void ThrowIfLost(IReadOnlyCollection<GroupPartition> partitions) =>
        ThrowIfLost([.. partitions.Select(static partition => partition.Id)]);

    private static void ThrowIfLost(TopicPartition[] partitions)
    {
        if (partitions.Length > 0)
        {
            throw new ClusterLogException(
                ErrorCode.StaleEpoch,
                $"The offsets of {string.Join(", ", partitions)} were not committed, because the assignment changed "
                + "after the records were read. Consumption resumes at the last committed offsets.");
        }
    }

    private async Task CommitRegularlyAsync()
    {
        try
        {
            await _committer.RunAsync(_stopping.Token).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            // Not swallowed: whoever reads gets it.
            Fail(error);
        }
    }
}
