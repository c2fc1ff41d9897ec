using ClusterLog.Protocol.Batches;

namespace ClusterLog.Links.History;

/// <summary>Hashes of the records in a range of offsets, whatever their batches' format and compression.</summary>
internal sealed class RecordWindow(long first, long end)
{
    public Dictionary<long, int> Hashes { get; } = [];

    /// <summary>The offsets of the records without a value.</summary>
    public HashSet<long> Tombstones { get; } = [];

    /// <summary>The batches that overlap the range, by offset. An empty one still has its highest timestamp.</summary>
    public List<RecordBatchHeader> Batches { get; } = [];

    /// <summary>False if a producer has stored records that cannot be decoded.</summary>
    public bool IsReadable { get; private set; } = true;

    public void Add(ReadOnlyMemory<byte> batch)
    {
        _ = RecordBatchHeader.TryRead(batch.Span, out var header);
        if (header.BaseOffset >= end || header.NextOffset <= first)
        {
            return;
        }

        Batches.Add(header);
        using var memory = new RecordMemory();
        var isOpen = RecordBatchReader.TryOpen(batch, memory, out var reader).IsValid;
        while (isOpen && reader.TryRead(out var record) && record.Offset < end)
        {
            if (record.Offset >= first)
            {
                Hashes[record.Offset] = HashOf(record);
                if (record.Value is null)
                {
                    Tombstones.Add(record.Offset);
                }
            }
        }

        IsReadable &= isOpen && reader.Error is null;
    }

    // The hashes are compared only within this process.
    private static int HashOf(in BatchRecord record)
    {
        var hash = default(HashCode);
        hash.Add(record.Timestamp);
        hash.Add(record.Key?.Length ?? 0);
        hash.AddBytes(record.Key.GetValueOrDefault().Span);
        hash.AddBytes(record.Value.GetValueOrDefault().Span);
        return hash.ToHashCode();
    }
}
