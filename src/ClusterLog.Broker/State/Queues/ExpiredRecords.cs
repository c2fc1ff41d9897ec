using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.State.Queues;

/// <summary>Collects the records of batches whose expiry time has passed. One thread at a time.</summary>
internal sealed class ExpiredRecords(long now)
{
    public OffsetSet Offsets { get; } = new();

    /// <summary>The earliest expiry time that has not passed; <see cref="long.MaxValue"/> for none.</summary>
    public long NextExpiry { get; private set; } = long.MaxValue;

    public void Add(ReadOnlyMemory<byte> batch)
    {
        if (!RecordBatchHeader.TryRead(batch.Span, out var header) || !DeliveryBlock.TryRead(batch.Span, header, out var block, out _) || !block.HasExpiries)
        {
            return;
        }

        var mustOpen = false;
        for (var i = 0; i < header.RecordCount; i++)
        {
            var expiresAt = block[i].ExpiresAt;
            NextExpiry = expiresAt > now ? Math.Min(NextExpiry, expiresAt) : NextExpiry;
            mustOpen |= HasPassed(expiresAt) && header.Attributes.IsCompacted;
            if (HasPassed(expiresAt) && !mustOpen)
            {
                Offsets.Add(header.BaseOffset + i, header.BaseOffset + i + 1);
            }
        }

        if (mustOpen)
        {
            AddRecords(batch);
        }
    }

    private bool HasPassed(long expiresAt) => expiresAt != 0 && expiresAt <= now;

    // In a batch with holes, only the records know their offsets.
    private void AddRecords(ReadOnlyMemory<byte> batch)
    {
        using var memory = new RecordMemory();
        var isReadable = RecordBatchReader.TryOpen(batch, memory, out var reader).IsValid;
        while (isReadable && reader.TryRead(out var record))
        {
            if (HasPassed(record.Delivery.ExpiresAt))
            {
                Offsets.Add(record.Offset, record.Offset + 1);
            }
        }
    }
}
