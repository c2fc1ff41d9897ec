using ClusterLog.Protocol.Batches;
using ClusterLog.Replication.Foundation.Clocks;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>Proposes the batches of one <see cref="CopiedRange"/>, and empty batches for its gaps.</summary>
/// <param name="proposal">Is failed if the log refuses an entry.</param>
/// <param name="isHistory">Whether the mirror has never caught up.</param>
/// <param name="newestMs">The highest timestamp of the earlier records, as far as it is known.</param>
internal struct MirrorAppender(Partition partition, Proposal proposal, bool isHistory, long newestMs)
{
    private long _newestMs = newestMs;
    private bool _hasRecords;
    private bool _hasExpiredIds;
    private bool _tracksEmpty;

    /// <summary>The highest timestamp so far.</summary>
    public readonly long NewestMs => _newestMs;

    private readonly long End => partition.Replica.Log.NextOffset;

    private readonly ClusterClock Clock => partition.Replica.Services.Clock;

    /// <summary>The time from which the appended records age; 0 if there are none, or the clock is unchecked.</summary>
    public readonly long AgesFromMs(CopiedRange range) => !_hasRecords || Clock.Trust < ClockTrust.Bounded ? 0
        : Math.Max(1, isHistory && !range.AgesFromCopy ? Math.Min(_newestMs, Clock.LatestMs) : Clock.LatestMs);

    /// <summary>The range must start at or before the log's end. What the log has of it is skipped.</summary>
    public bool TryAppend(CopiedRange range)
    {
        var (batches, gapTimestamp) = (range.Batches, _newestMs);
        long? emptyMs = null;
        for (var i = 0; i < batches.Length; i++)
        {
            // A batch without records becomes part of a gap. Record ids depend on its timestamp.
            _ = RecordBatchHeader.TryRead(batches[i].Span, out var header);
            if (header.NextOffset <= End || header.RecordCount == 0)
            {
                emptyMs = header.NextOffset <= End ? emptyMs : Math.Max(emptyMs ?? long.MinValue, header.MaxTimestamp);
                continue;
            }

            if (header.BaseOffset < End)
            {
                PartitionImport.Refuse(partition, proposal, $"the batch starts at {header.BaseOffset}");
                return false;
            }

            ExpireMessageIdsBefore(header);
            if (!TryFillTo(header.BaseOffset, emptyMs ?? header.BaseTimestamp)
                || !PartitionImport.TryAppend(partition, proposal, batches[i], header))
            {
                return false;
            }

            (batches[i], gapTimestamp, emptyMs, _hasRecords) = (default, header.MaxTimestamp, null, true);
        }

        ExpireMessageIds();
        return TryFillTo(range.NextOffset, emptyMs ?? gapTimestamp);
    }

    private bool TryFillTo(long offset, long timestamp)
    {
        if (End < offset && !_tracksEmpty)
        {
            _tracksEmpty = true;
            TrackEmptyCommand.ProposeBefore(partition, proposal);
        }

        while (End < offset)
        {
            var batch = CopiedRange.EmptyBatch(End, offset, timestamp);
            _ = RecordBatchHeader.TryRead(batch, out var header);
            if (!PartitionImport.TryAppend(partition, proposal, batch, header))
            {
                return false;
            }
        }

        return true;
    }

    // The command expires all earlier ids, so it goes between the last old batch and the first recent one.
    private void ExpireMessageIdsBefore(in RecordBatchHeader next)
    {
        _newestMs = Math.Max(_newestMs, next.MaxTimestamp);
        if (isHistory && _newestMs < partition.UnixNow - partition.Address.Config.DeduplicationMs)
        {
            _hasExpiredIds |= next.Attributes.HasDeliveries;
        }
        else
        {
            ExpireMessageIds();
        }
    }

    private void ExpireMessageIds()
    {
        if (_hasExpiredIds)
        {
            _hasExpiredIds = false;
            PartitionImport.ExpireMessageIds(partition, proposal);
        }
    }
}
