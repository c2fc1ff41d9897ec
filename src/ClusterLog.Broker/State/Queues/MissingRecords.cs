using System.Buffers;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.State.Queues;

/// <summary>Finds the offsets of batches whose records were removed.</summary>
internal static class MissingRecords
{
    /// <summary>Records that cannot be read do not count as missing.</summary>
    public static OffsetSet Of(IReadOnlyList<ReadOnlySequence<byte>> batches)
    {
        var missing = new OffsetSet();
        foreach (var batch in batches)
        {
            if (RecordBatchHeader.TryRead(batch.FirstSpan, out var header) && header.Attributes.IsCompacted)
            {
                Add(batch.First, missing);
            }
        }

        return missing;
    }

    private static void Add(ReadOnlyMemory<byte> batch, OffsetSet missing)
    {
        using var memory = new RecordMemory();
        if (!RecordBatchReader.TryOpen(batch, memory, out var reader).IsValid)
        {
            return;
        }

        var next = reader.Header.BaseOffset;
        while (reader.TryRead(out var record))
        {
            AddRange(next, record.Offset);
            next = record.Offset + 1;
        }

        AddRange(next, reader.Error is null ? reader.Header.NextOffset : next);

        void AddRange(long first, long end)
        {
            if (first < end)
            {
                missing.Add(first, end);
            }
        }
    }
}
