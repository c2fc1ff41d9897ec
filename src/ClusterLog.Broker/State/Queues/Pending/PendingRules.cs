using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.State.Queues.Pending;

/// <summary>Applies one <see cref="PendingChange"/>. Deterministic.</summary>
/// <param name="token">The entry's index.</param>
/// <param name="now">The command's time.</param>
internal readonly struct PendingRules(PartitionQueue queue, QueueBounds bounds, ulong token, long now)
{
    private readonly PendingSet _pending = queue.Pending ??= new PendingSet { Start = bounds.StartOffset };

    private GoneOffsets Gone => new(bounds, queue.Freed);

    public QueueOutcome Apply(PendingChange change)
    {
        var earlier = _pending.Receipts.Find(change.RequestId);
        return change switch
        {
            DeliverChange deliver => Deliver(deliver, earlier),
            _ when earlier is not null => new QueueOutcome(ErrorCode.None, []) { Receipt = earlier },
            UndeliverChange undeliver => Undeliver(undeliver),
            AckPendingChange ack => Ack(ack),
            ClaimChange claim => Claim(claim),
            ConsumerChange consumer => Answer(change, consumer.Deletes ? Delete(consumer) : Create(consumer), []),
            PositionChange position => SetPosition(position),
            _ => throw new InvalidDataException($"Queue {queue.Subscription}: cannot apply {change.GetType().Name}."),
        };
    }

    private QueueOutcome Deliver(DeliverChange change, PendingReceipt? earlier)
    {
        var holder = _pending.Touch(change.Consumer, now, change.Budget.ConsumersMax);
        if (earlier is not null && StillHeld(earlier, holder) is { Count: > 0 } again)
        {
            return new QueueOutcome(ErrorCode.None, again);
        }

        var room = MakeRoom(change.Lease.RecordsMax, change.Budget);
        if (room == 0)
        {
            return new QueueOutcome(ErrorCode.TooManyPending, []);
        }

        var leases = queue.Take(change.Lease with { RecordsMax = room }, token, now, bounds);
        List<PendingRange> ranges = new(leases.Count);
        for (var i = 0; i < leases.Count; i++)
        {
            var (first, count, _, deliveries, _) = leases[i];
            _pending.Put(new PendingRun(first, first + count, holder, now, deliveries));
            var read = _pending.RecordsRead < 0 ? first : _pending.RecordsRead;
            _pending.RecordsRead = Math.Min(read, long.MaxValue - count) + count;
            ranges.Add(new PendingRange(first, count, deliveries, now));
            leases[i] = leases[i] with { Consumer = holder.Name };
        }

        return ranges.Count == 0 ? new(ErrorCode.None, []) : Answer(change, 0, ranges) with { Leases = leases };
    }

    /// <summary>The records of an earlier delivery that were not returned, acknowledged, claimed or deleted.</summary>
    private List<QueueLease> StillHeld(PendingReceipt receipt, PendingHolder holder)
    {
        var held = new PendingRangeList();
        foreach (var lease in ToLeases(receipt.Records, holder.Name))
        {
            for (var offset = lease.First; offset < lease.First + lease.Count; offset++)
            {
                if (_pending.Find(offset) is { } run && run.Holder == holder && !Gone.Contains(offset))
                {
                    held.Add(offset, run, isGone: false);
                }
            }
        }

        return ToLeases(held.Ranges, holder.Name);
    }

    /// <summary>Drops the oldest trimmed records if they are in the way. Returns how many records fit.</summary>
    private int MakeRoom(int wanted, PendingBudget budget)
    {
        while (_pending.Count + wanted - budget.RecordsMax is > 0 and var excess
            && _pending.Count > 0 && _pending.Lowest < bounds.StartOffset)
        {
            _pending.Remove(_pending.Lowest, Math.Min(_pending.Lowest + excess, bounds.StartOffset));
        }

        return (int)Math.Clamp(budget.RecordsMax - _pending.Count, 0, wanted);
    }

    private QueueOutcome Undeliver(UndeliverChange change)
    {
        if (_pending.FindHolder(change.Consumer) is { } holder)
        {
            var held = change.Ranges.SelectMany(range => PendingRun.Within(holder.Runs, range.First, range.End));
            foreach (var run in held.ToList())
            {
                _pending.Remove(run.First, run.End);
                _pending.RecordsRead -= Math.Clamp(_pending.RecordsRead, 0, run.Count);
                queue.Requeue(Math.Max(run.First, bounds.StartOffset), run.End, Math.Max(0, run.Deliveries - 1));
            }
        }

        return Answer(change, 0, []);
    }

    private QueueOutcome Ack(AckPendingChange change)
    {
        var (count, workedMs) = (0L, 0L);
        foreach (var (first, end) in change.Ranges)
        {
            var at = _pending.Find(first)?.At ?? now;
            var removed = _pending.Remove(first, end);
            (count, workedMs) = (count + removed, workedMs + (removed * Math.Max(0, now - at)));
        }

        queue.Count(new QueueCounts(Acked: count, WorkedMs: workedMs));
        return Answer(change, count, []);
    }

    private QueueOutcome Claim(ClaimChange change)
    {
        var claim = change.Claim;
        if (claim.Forces)
        {
            var pending = _pending;
            var added = claim.Offsets.Distinct().Count(offset => pending.Find(offset) is null);
            if (MakeRoom(added, change.Budget) < added)
            {
                return new QueueOutcome(ErrorCode.TooManyPending, []);
            }
        }

        if (claim.AdvanceTo > 0)
        {
            queue.Shed(0, Math.Min(claim.AdvanceTo, bounds.HighWatermark));
        }

        var claiming = new Claiming(_pending, Gone, change, now);
        var next = claiming.Run(bounds.HighWatermark);
        var leases = ToLeases(claiming.Found.Ranges, claim.Consumer);
        var claimed = leases.Sum(static lease => lease.Count);
        queue.Count(claim.OffsetsOnly ? default : new QueueCounts(Delivered: claimed, Redelivered: claimed));
        return Answer(change, next, claiming.Found.Ranges) with { Leases = leases };
    }

    /// <summary>The records that are not gone, by offset and each once. A claim may list them otherwise.</summary>
    private List<QueueLease> ToLeases(IReadOnlyList<PendingRange> ranges, string consumer)
    {
        var (leases, end) = (new List<QueueLease>(), 0L);
        foreach (var range in ranges.Where(static range => !range.IsGone).OrderBy(static range => range.Offset))
        {
            var first = Math.Max(end, range.Offset);
            end = Math.Max(end, range.Offset + range.Count);
            if (first < end)
            {
                leases.Add(new(first, (int)(end - first), token, range.Deliveries, 0) { Consumer = consumer });
            }
        }

        return leases;
    }

    private long Create(ConsumerChange change)
    {
        if (_pending.FindHolder(change.Consumer) is not null)
        {
            return 0;
        }

        _pending.Touch(change.Consumer, now, change.Budget.ConsumersMax);
        return 1;
    }

    private long Delete(ConsumerChange change)
    {
        var before = _pending.Count;
        if (_pending.FindHolder(change.Consumer) is { } holder)
        {
            _pending.Delete(holder);
        }

        return before - _pending.Count;
    }

    private QueueOutcome SetPosition(PositionChange change)
    {
        var offset = Math.Clamp(change.Offset, bounds.StartOffset, bounds.HighWatermark);
        queue.SetPosition(offset, change.KeepsLetters);
        _pending.RecordsRead = change.RecordsRead;
        return Answer(change, queue.Next, []);
    }

    private QueueOutcome Answer(PendingChange change, long number, List<PendingRange> records)
    {
        var receipt = new PendingReceipt(change.RequestId, now, number, records);

        // A claim that has found nothing can simply run again.
        if (change is not ClaimChange || records.Count > 0)
        {
            _pending.Receipts.Add(receipt, change.Budget.ReceiptsMax);
        }

        return new QueueOutcome(ErrorCode.None, []) { Receipt = receipt };
    }
}
