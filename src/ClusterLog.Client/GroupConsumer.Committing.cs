using ClusterLog.Client.Groups;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <content>Offsets that the application commits.</content>
public sealed partial class GroupConsumer
{
    /// <summary>
    /// Commits everything that an enumeration has handed out, the record included that its body has now. While a handler reads: what it
    /// has processed, and so not the record that it has now, for which there is
    /// <see cref="CommitAsync(ConsumedRecord, CancellationToken)"/>. What was lost before is passed over: <see cref="GroupConsumerOptions.OnLost"/> was told of that.
    /// </summary>
    /// <param name="cancellationToken">Ends the waiting; the offsets may be kept all the same.</param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.StaleEpoch"/>: partitions were lost, and nothing of them is kept; all others are committed. Anything else:
    /// nothing may be kept, and the next commit makes up for it.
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
    /// Commits one partition up to and with this record: it and all before it count as processed. With <see cref="HandlerOptions.Workers"/>
    /// some of those may still be worked on, and would not come again after a crash.
    /// </summary>
    /// <param name="record">A record that the consumer has handed out.</param>
    /// <param name="cancellationToken">Ends the waiting; the offset may be kept all the same.</param>
    /// <exception cref="ClusterLogException">As with <see cref="CommitAsync(CancellationToken)"/>.</exception>
    public Task CommitAsync(ConsumedRecord record, CancellationToken cancellationToken = default) =>
        CommitAsync(new Dictionary<TopicPartition, Offset> { [record.Partition] = record.Offset + 1 }, record.TopicId, cancellationToken);

    /// <summary>Commits offsets, each the first of its partition that is not processed: that of the last processed record, plus 1.</summary>
    /// <param name="offsets">By partition; none beyond what the consumer has handed out.</param>
    /// <param name="cancellationToken">Ends the waiting; they may be kept all the same.</param>
    /// <exception cref="ArgumentOutOfRangeException">An offset is negative, or lies beyond what was handed out: nothing is committed.</exception>
    /// <exception cref="ClusterLogException">As with <see cref="CommitAsync(CancellationToken)"/>.</exception>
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
                    nameof(offsets), offset, $"Of {id} records were handed out up to, not including, offset {partition.HandedOut}.");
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
                $"Nothing was committed of {string.Join(", ", partitions)}: the consumer does not have them any more, or has them again. "
                + "Whoever has them now began at the last offset that was kept.");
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
