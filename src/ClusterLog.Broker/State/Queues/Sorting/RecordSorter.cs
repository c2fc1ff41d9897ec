using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Filters;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues.Sorting;

/// <summary>
/// Goes through batches for a <see cref="SortTask"/>: whose business the records are, and what decides when they come. Opens the batches
/// only where headers matter, or keys of which they have no hashes. One thread at a time.
/// </summary>
internal sealed class RecordSorter(SortTask task) : IDisposable
{
    private readonly List<SortedRecord> _records = [];
    private readonly RecordMemory _memory = new();
    private readonly bool _isByKey = task.Subscription.Settings.Order == QueueOrder.Key;
    private readonly bool _isOfLetters = task.Subscription.IsOfLetters;

    // What the queue has passed already was filtered then.
    private readonly RecordFilter? _filter = task.Gap.IsNew ? task.Subscription.Filter : null;

    // A record that another leader has set aside may be compacted away here. Only a receive can end its wait.
    private readonly bool _addsMissing = !task.Gap.IsNew && task.Subscription.MayLackRecords(task.Partition);

    private long _end = task.Gap.First;

    /// <summary>Whether there is nothing more to read at this time.</summary>
    public bool IsDone => _end >= task.Gap.End || _records.Count >= BacklogGap.RecordsMax;

    /// <summary>What is wrong with the first batch that could not be read; null where all could.</summary>
    public string? Problem { get; private set; }

    /// <summary>Takes the next entry.</summary>
    public void Take(LogEntry entry)
    {
        if (entry.Kind != EntryKind.Data || entry.NextOffset <= _end)
        {
            return;
        }

        var (before, batch) = (_records.Count, task.Aborted.Hide(entry));
        if ((_filter is { NeedsRecords: true } ? OpenBatch(batch) : LookAtBatch(batch)) is { } problem)
        {
            // Work like any other, so that whoever gets it notices.
            Problem ??= $"batch at offset {entry.BaseOffset}: {problem}";
            _records.RemoveRange(before, _records.Count - before);
            for (var offset = entry.BaseOffset; offset < entry.NextOffset; offset++)
            {
                Add(new SortedRecord(offset));
            }
        }

        _end = Math.Min(entry.NextOffset, task.Gap.End);
    }

    /// <summary>The next records, where the log has nothing to tell of them that matters here; null where it has to be read.</summary>
    /// <param name="recordsMin">Fewer are read all the same, with the urgent ones behind them, which else would come after some of them.</param>
    public SortRead? FindPlain(int recordsMin)
    {
        var count = Math.Min(Math.Min(task.PlainEnd, task.Gap.End) - _end, BacklogGap.RecordsMax);
        return _isByKey || _filter is not null || count < recordsMin ? null : new SortRead(_end + count, new PlainRecords(_end, (int)count));
    }

    /// <summary>Passes over records that are deleted.</summary>
    public void PassTo(long offset) => _end = Math.Clamp(offset, _end, task.Gap.End);

    /// <summary>All that was found, as far as it has room.</summary>
    public SortRead ToRead()
    {
        if (_records.Count > BacklogGap.RecordsMax)
        {
            _end = _records[BacklogGap.RecordsMax].Offset;
            _records.RemoveRange(BacklogGap.RecordsMax, _records.Count - BacklogGap.RecordsMax);
        }

        return new SortRead(_end, _records);
    }

    public void Dispose() => _memory.Dispose();

    private string? LookAtBatch(ReadOnlyMemory<byte> batch)
    {
        if (!RecordBatchHeader.TryRead(batch.Span, out var header))
        {
            return $"{batch.Length} bytes are too few for a batch header";
        }

        if (header.Attributes.IsCompacted)
        {
            // Only its records know their offsets.
            return OpenBatch(batch);
        }

        if (!DeliveryBlock.TryRead(batch.Span, header, out var deliveries, out var problem))
        {
            return problem;
        }

        if (_isByKey && !deliveries.HasKeyHashes)
        {
            return OpenBatch(batch);
        }

        for (var i = 0; i < header.RecordCount; i++)
        {
            var delivery = deliveries[i];
            if (_filter is null || _filter.IsRouted(delivery.RoutingKey))
            {
                Add(new SortedRecord(header.BaseOffset + i, delivery.NotBefore, delivery.Priority, _isByKey ? delivery.KeyHash : 0));
            }
        }

        return null;
    }

    private string? OpenBatch(ReadOnlyMemory<byte> batch)
    {
        var opened = RecordBatchReader.TryOpen(batch, _memory, out var reader);
        if (!opened.IsValid)
        {
            return opened.Message;
        }

        var next = reader.Header.BaseOffset;
        while (reader.TryRead(out var record))
        {
            AddMissing(next, record.Offset);
            next = record.Offset + 1;
            if (_filter is null || _filter.Matches(record))
            {
                var key = _isByKey ? KeyOf(record, reader.Deliveries) : 0;
                Add(new SortedRecord(record.Offset, record.Delivery.NotBefore, record.Delivery.Priority, key));
            }
        }

        AddMissing(next, reader.Header.NextOffset);
        return reader.Error;
    }

    private void AddMissing(long first, long end)
    {
        for (var offset = first; _addsMissing && offset < end; offset++)
        {
            Add(new SortedRecord(offset));
        }
    }

    private void Add(in SortedRecord record)
    {
        if (record.Offset >= _end && record.Offset < task.Gap.End)
        {
            _records.Add(_isOfLetters ? record with { Priority = 0 } : record);
        }
    }

    /// <summary>The block's word counts, true or not, so that a record has one key however it is read; 0 stands for none.</summary>
    private static ulong KeyOf(in BatchRecord record, DeliveryBlock deliveries) =>
        deliveries.HasKeyHashes ? record.Delivery.KeyHash
        : record.Key is { } key ? DeliveryAttributes.HashOf(key.Span)
        : 0;
}
