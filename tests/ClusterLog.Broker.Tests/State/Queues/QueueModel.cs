using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>The rules of a queue once more, record by record, as simply as can be: what is neither new nor in it is done.</summary>
internal sealed class QueueModel(LogIndex subscription)
{
    private readonly SortedDictionary<long, QueueRun> _outstanding = [];
    private readonly SortedSet<long> _aside = [];
    private long _next;
    private long _nextLetter;

    /// <summary>Does what a change says.</summary>
    /// <returns>What it should come to: the leases record by record.</returns>
    public QueueOutcome Apply(QueueChange change, ulong token, long now, in QueueBounds bounds) => change switch
    {
        LeaseChange lease => new QueueOutcome(ErrorCode.None, Lease(lease, token, now, bounds.PlainEnd)),
        SortChange sort => new QueueOutcome(Sort(sort, bounds.HighWatermark), []),
        SettleChange settle => new QueueOutcome(Settle(settle, now, bounds.StartOffset), []),
        SeekChange seek => new QueueOutcome(Seek(seek, bounds), []),
        ShedChange shed => new QueueOutcome(Shed(shed, bounds.HighWatermark), []),
        _ => new QueueOutcome(Copy((CopiedChange)change), []),
    };

    public void TrimTo(long start)
    {
        _next = Math.Max(_next, start);
        _aside.RemoveWhere(offset => offset < start);
        Offsets(0, start).ToList().ForEach(offset => _outstanding.Remove(offset));
    }

    /// <summary>A queue in the same state, which has come to it by another way.</summary>
    public PartitionQueue ToQueue()
    {
        var queue = new PartitionQueue(subscription, _next, _nextLetter);
        foreach (var record in _outstanding.Values.Reverse())
        {
            queue.Runs.Add(record);
        }

        foreach (var offset in _aside.Reverse())
        {
            queue.Aside.Add(offset, offset + 1);
        }

        return queue;
    }

    private static QueueRun Failed(QueueRun record, long now) =>
        record with { Failures = record.Failures + 1, FailedSince = record.Failures == 0 ? now : record.FailedSince };

    private static bool Dies(QueueRun record, int failuresMax) => failuresMax > 0 && record.Failures + 1 >= failuresMax;

    private static IEnumerable<long> Offsets(long first, long end)
    {
        for (var offset = first; offset < end; offset++)
        {
            yield return offset;
        }
    }

    private List<QueueLease> Lease(LeaseChange lease, ulong token, long now, long end)
    {
        var leases = new SortedDictionary<long, QueueLease>();
        var offsets = lease.Picks?.SelectMany(pick => Offsets(pick.First, pick.First + pick.Count).Select(offset => (offset, pick)))
            ?? Offsets(_next, _next + lease.RecordsMax).Select(static offset => (offset, default(QueuePick)));
        foreach (var (offset, pick) in offsets)
        {
            GiveDue(lease.IsStrict ? pick.Priority : 0);
            var isThere = lease.Picks is null ? offset < end : _aside.Contains(offset) && (pick.Key == 0 || !IsHeld(pick.Key));
            if (isThere && leases.Count < lease.RecordsMax && _outstanding.Count < lease.Limits.OutstandingMax && HasPlace())
            {
                _aside.Remove(offset);
                _next = Math.Max(_next, offset + 1);
                Give(new QueueRun(offset, offset + 1, RunState.Leased) { Key = pick.Key, Priority = pick.Priority });
            }
        }

        GiveDue(priorityMin: 0);
        return [.. leases.Values];

        bool HasPlace() => _outstanding.Values.Count(static record => record.State == RunState.Leased) < lease.Limits.LeasedMax;

        void GiveDue(int priorityMin)
        {
            while (leases.Count < lease.RecordsMax && FirstDue(now, HasPlace()) is { } due && (due.At == 0 || due.Priority >= priorityMin))
            {
                if (due.State == RunState.Leased && Dies(due, lease.FailuresMax))
                {
                    // Adjacent records of one lease die together, even if the first frees a place for another record.
                    for (var lapsed = due; lapsed is not null;)
                    {
                        Bury(lapsed, now, "the lease ran out");
                        var next = _outstanding.GetValueOrDefault(lapsed.End);
                        lapsed = next?.Continues(lapsed) == true ? next : null;
                    }
                }
                else
                {
                    Give(due.State == RunState.Leased ? Failed(due, now) : due);
                }
            }
        }

        void Give(QueueRun record)
        {
            _outstanding[record.First] = record with
            {
                State = RunState.Leased, Token = token, At = now + Math.Max(1, lease.LeaseMs), Deliveries = record.Deliveries + 1,
            };
            leases.Add(record.First, new QueueLease(record.First, 1, token, record.Deliveries + 1, record.Failures));
        }
    }

    private QueueRun? FirstDue(long now, bool hasPlace) => _outstanding.Values
        .Where(record => (record.State == RunState.Leased || (record.State == RunState.Waiting && hasPlace)) && record.At <= now)
        .MinBy(static record => (record.At != 0, -record.Priority, record.At, record.First));

    private bool IsHeld(ulong key) => _outstanding.Values.Any(record => record.Key == key);

    private ErrorCode Sort(SortChange sort, long highWatermark)
    {
        if (sort.First != _next || sort.End <= _next || sort.End > highWatermark)
        {
            return ErrorCode.OffsetOutOfRange;
        }

        _aside.UnionWith(sort.Kept.SelectMany(static range => Offsets(range.First, range.End)));
        _next = sort.End;
        return ErrorCode.None;
    }

    private ErrorCode Shed(ShedChange shed, long highWatermark)
    {
        var waiting = _outstanding.Values.Where(static record => record.State == RunState.Waiting).Select(static record => record.First)
            .Concat(_aside).Concat(Offsets(_next, highWatermark)).Order().ToList();
        var given = waiting.TakeWhile((offset, i) => offset < shed.Below || waiting.Count - i > shed.WaitingMax).ToList();
        given.ForEach(offset => _outstanding.Remove(offset));
        _aside.ExceptWith(given);
        _next = Math.Max(_next, given.LastOrDefault(-1) + 1);
        return ErrorCode.None;
    }

    private ErrorCode Settle(SettleChange settle, long now, long startOffset)
    {
        var end = settle.First + settle.Count;
        var offsets = Offsets(Math.Max(settle.First, startOffset), end).ToList();
        if (settle.Verb == SettleVerb.Redeliver && (settle.First < startOffset || end > _next))
        {
            return ErrorCode.OffsetOutOfRange;
        }

        var needsLease = settle.Verb is not (SettleVerb.Redeliver or SettleVerb.Drop);
        if (needsLease && !offsets.TrueForAll(IsHeldBySettler))
        {
            return ErrorCode.LeaseLost;
        }

        offsets.ForEach(offset => Settle(offset, _outstanding.GetValueOrDefault(offset), settle, now));
        return ErrorCode.None;

        bool IsHeldBySettler(long offset) =>
            _outstanding.TryGetValue(offset, out var record) && record.State == RunState.Leased && record.Token == settle.Token;
    }

    private void Settle(long offset, QueueRun? record, SettleChange settle, long now)
    {
        var isParked = record?.State == RunState.Parked;
        switch (settle.Verb)
        {
            case SettleVerb.Redeliver when isParked || (record is null && !_aside.Contains(offset)):
                _outstanding[offset] = new QueueRun(offset, offset + 1, RunState.Waiting) { Key = record?.Key ?? 0 };
                break;
            case SettleVerb.Drop when isParked:
            case SettleVerb.Ack:
                _outstanding.Remove(offset);
                break;
            case SettleVerb.Reject:
            case SettleVerb.Fail when Dies(record!, settle.FailuresMax):
                Bury(record!, now, settle.Reason);
                break;
            case SettleVerb.Fail:
                _outstanding[offset] = Failed(record!, now) with { State = RunState.Waiting, Token = 0, At = settle.At };
                break;
            case SettleVerb.Release:
                _outstanding[offset] = record! with { State = RunState.Waiting, Token = 0, At = settle.At };
                break;
            case SettleVerb.Extend:
                _outstanding[offset] = record! with { At = settle.At };
                break;
        }
    }

    private void Bury(QueueRun record, long now, string reason) => _outstanding[record.First] =
        Failed(record, now) with { State = RunState.Dead, Token = 0, At = _nextLetter++, Reason = reason };

    private ErrorCode Seek(SeekChange seek, in QueueBounds bounds)
    {
        var offset = Math.Clamp(seek.Offset, bounds.StartOffset, bounds.HighWatermark);
        foreach (var record in _outstanding.Keys.Concat(_aside).Where(record => record >= offset || seek.SkipsEarlier).ToList())
        {
            _aside.Remove(record);
            if (_outstanding.Remove(record, out var run)
                && seek is { SkipsEarlier: true, KeepsLetters: true } && record < offset && run.State == RunState.Dead)
            {
                _outstanding.Add(record, run with { Key = 0 });
            }
        }

        _next = offset < _next || seek.SkipsEarlier ? offset : _next;
        return ErrorCode.None;
    }

    private ErrorCode Copy(CopiedChange copied)
    {
        var end = copied.Letter + Math.Max(1, copied.Count);
        var all = _outstanding.Values.Where(static record => record.State == RunState.Dead);
        foreach (var dead in all.Where(record => record.At >= copied.Letter && record.At < end).ToList())
        {
            _outstanding.Remove(dead.First);
            if (copied.RetryAt > 0)
            {
                _outstanding.Add(dead.First, dead with { State = RunState.Waiting, At = copied.RetryAt, Reason = "" });
            }
            else if (copied.IsParked && dead.Key != 0)
            {
                _outstanding.Add(dead.First, dead with { State = RunState.Parked, At = 0 });
            }
        }

        return ErrorCode.None;
    }
}
