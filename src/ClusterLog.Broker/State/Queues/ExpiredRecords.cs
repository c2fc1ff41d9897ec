using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.State.Queues;

/// <summary>Collects the records of batches whose expiry time has passed. One thread at a time.</summary>
/// <param name="now">The cluster time.</param>
/// <param name="dueTtlMs">See <see cref="LeaseExpiry.DueTtlMs"/>.</param>
internal sealed class ExpiredRecords(long now, long dueTtlMs = 0)
{
    public OffsetSet Offsets { get; } = new();

    /// <summary>The delayed records that have been due for less than the TTL.</summary>
    public OffsetSet Younger => field ??= new();

    /// <summary>The earliest expiry time that has not passed; <see cref="long.MaxValue"/> for none.</summary>
    public long NextExpiry { get; private set; } = long.MaxValue;

    public void Add(ReadOnlyMemory<byte> batch)
    {
        if (!RecordBatchHeader.TryRead(batch.Span, out var header)
            || !DeliveryBlock.TryRead(batch.Span, header, out var block, out _)
            || (!block.HasExpiries && dueTtlMs == 0))
        {
            return;
        }

        var mustOpen = false;
        for (var i = 0; i < header.RecordCount; i++)
        {
            var delivery = block[i];
            NextExpiry = delivery.ExpiresAt > now ? Math.Min(NextExpiry, delivery.ExpiresAt) : NextExpiry;
            var set = SetOf(delivery);
            mustOpen |= set is not null && header.Attributes.IsCompacted;
            if (!mustOpen)
            {
                set?.Add(header.BaseOffset + i, header.BaseOffset + i + 1);
            }
        }

        if (mustOpen)
        {
            AddRecords(batch);
        }
    }

    private OffsetSet? SetOf(in DeliveryAttributes delivery) =>
        delivery.ExpiresAt != 0 && delivery.ExpiresAt <= now ? Offsets
        : dueTtlMs > 0 && delivery.NotBefore != 0 && now - delivery.NotBefore < dueTtlMs ? Younger
        : null;

    // In a batch with holes, only the records know their offsets.
    private void AddRecords(ReadOnlyMemory<byte> batch)
    {
        using var memory = new RecordMemory();
        var isReadable = RecordBatchReader.TryOpen(batch, memory, out var reader).IsValid;
        while (isReadable && reader.TryRead(out var record))
        {
            SetOf(record.Delivery)?.Add(record.Offset, record.Offset + 1);
        }
    }
}
