using ClusterLog.Client.Consuming;
using ClusterLog.Client.Metadata;

namespace ClusterLog.Client.Queues;

/// <summary>
/// Leases dead letters in offset order, with bounded memory. Letters that earlier runs released come first but unordered, so all of
/// them are leased before any is returned. If they exceed the budget, only their leases are kept, and the topic is read for the rest.
/// </summary>
internal sealed class LetterReceiver(ClusterAccess access)
{
    private const int BytesMax = 8 << 20;
    private const int HeaderOverheadBytes = 128;

    private Queue<LeasedRecord> _unread = [];

    /// <summary>The next letters; none once there are no more.</summary>
    public async Task<Queue<LeasedRecord>> NextAsync(Worker worker, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (_unread.Count == 0 && await LeaseAsync(worker, cancellationToken).ConfigureAwait(false) is { } whole)
            {
                return whole;
            }

            if (await ReadAsync(cancellationToken).ConfigureAwait(false) is { Count: > 0 } read)
            {
                return read;
            }
        }
    }

    /// <returns>Null if the letters exceed the budget and are to be read.</returns>
    private async Task<Queue<LeasedRecord>?> LeaseAsync(Worker worker, CancellationToken cancellationToken)
    {
        List<LeasedRecord> letters = [];
        IReadOnlyList<LeasedRecord> received;
        var bytes = 0L;
        do
        {
            received = await worker.ReceiveAsync(DeadLetterQueue.BatchMax, TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
            worker.ForgetPayloads(received);
            bytes += received.Sum(static letter => SizeOf(letter.Record));
            letters.AddRange(bytes > BytesMax ? received.Select(HeldLease.WithoutPayload) : received);
        }
        while (received.Count > 0 && received.All(static letter => letter.Deliveries > 1));

        if (bytes <= BytesMax)
        {
            return new(letters.OrderBy(static letter => letter.Record.Offset.Value));
        }

        _unread = new(letters.Select(HeldLease.WithoutPayload).OrderBy(static letter => (letter.Record.Partition.Partition, letter.Record.Offset.Value)));
        return null;
    }

    /// <summary>Reads the next leased letters of one partition, up to the budget. Those that were deleted meanwhile are left out.</summary>
    private async Task<Queue<LeasedRecord>> ReadAsync(CancellationToken cancellationToken)
    {
        var (first, read, bytes) = (_unread.Peek().Record, new Queue<LeasedRecord>(), 0L);
        var options = new ConsumeOptions
        {
            Topic = first.Topic,
            TopicId = first.TopicId,
            Partitions = [first.Partition.Partition],
            From = StartPosition.AtOffset(first.Offset),
            UntilEnd = true,
            WhenOutOfRange = OffsetResetPolicy.Earliest,
        };
        await foreach (var record in new TopicStream(access, options).ReadAsync(cancellationToken).ConfigureAwait(false))
        {
            SkipBefore(record.Offset.Value);
            if (NextOffset() == record.Offset.Value)
            {
                read.Enqueue(_unread.Dequeue() with { Record = record });
            }

            // Other records count too, since they share buffers with these.
            bytes += SizeOf(record);
            if (bytes > BytesMax || NextOffset() is null)
            {
                return read;
            }
        }

        SkipBefore(long.MaxValue);
        return read;

        long? NextOffset() => _unread.TryPeek(out var next) && next.Record.Partition == first.Partition ? next.Record.Offset.Value : null;

        void SkipBefore(long offset)
        {
            while (NextOffset() < offset)
            {
                _unread.Dequeue();
            }
        }
    }

    private static long SizeOf(ConsumedRecord letter) => letter.PayloadBytes + ((long)HeaderOverheadBytes * letter.Headers.Count);
}
