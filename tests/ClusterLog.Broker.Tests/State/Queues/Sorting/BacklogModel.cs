using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Delays;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Queues.Sorting;

/// <summary>
/// A log, a queue over it and the backlog of its leader, with entries that are applied some time after they were proposed, or never.
/// Judges each record that is leased by the log.
/// </summary>
/// <remarks>For <c>spanMax</c>, see <see cref="BacklogSizes.ReadySpanMax"/>.</remarks>
internal sealed class BacklogModel(QueueOrder order, Random random, int spanMax)
{
    private const long LeaseMs = 1_000_000;
    private const int OutstandingMax = 20;

    private static readonly LogIndex Subscription = new(7);
    private static readonly BacklogSizes Sizes = new() { ReadyMax = 8, DelayedMax = 8, OfKeyMax = 4, OfKeysMax = 12 };

    private readonly List<(SortedRecord Record, bool IsBusiness)> _log = [];
    private readonly HashSet<long> _delivered = [];
    private readonly Queue<Entry> _entries = new();
    private readonly QueueTable _table = new();
    private readonly SortedDictionary<DueRank, SortedRecord> _timetable = [];
    private TimetableExchange? _exchange;
    private Backlog _backlog = new(order, Sizes with { ReadySpanMax = spanMax });
    private ulong _index;
    private long _now = 10_000;
    private long _latest;
    private bool _isReading;

    /// <summary>Whether half of the receives accept several records of a key.</summary>
    public bool KeyBatches { get; init; }

    /// <summary>How many records were delivered behind another of their key.</summary>
    public int Batched { get; private set; }

    /// <summary>Whether every record that is the queue's business is done.</summary>
    public bool IsDone => Queue.Next == _log.Count && Queue.Aside.Count == 0 && Queue.Runs.Records == 0;

    /// <summary>How many records were delivered at least once.</summary>
    public int Delivered => _delivered.Count;

    /// <summary>How many records are the queue's business.</summary>
    public int Business => _log.Count(static one => one.IsBusiness);

    private PartitionQueue Queue
    {
        get
        {
            if (_table.Find(Subscription) is null)
            {
                _table.Add(new PartitionQueue(Subscription, 0));
            }

            return _table.Find(Subscription)!;
        }
    }

    /// <summary>Unless the clock is behind, the count of delayed records is wrong by no more than it admits.</summary>
    public void CheckCount()
    {
        if (_now >= _latest && !_isReading)
        {
            var delayed = Queue.Aside.Ranges
                .Sum(range => _log[(int)range.First..(int)range.End].Count(one => one.Record.NotBefore > _now));
            var uninspected = _backlog.CountUninspected(_log.Count, _now, Queue);
            Assert.InRange(_backlog.CountDelayed(_now, Queue), delayed - uninspected, delayed + uninspected);
        }
    }

    public void Pass(int milliseconds)
    {
        _latest = Math.Max(_latest, _now);
        _now += milliseconds;
    }

    public void Produce(int count)
    {
        for (; count > 0; count--)
        {
            var notBefore = random.Next(3) == 0 ? _now + random.Next(300) : 0;
            var key = order == QueueOrder.Key && random.Next(5) > 0 ? (ulong)Math.Max(1, random.Next(-10, 10)) : 0;
            var record = new SortedRecord(_log.Count, notBefore, (byte)random.Next(0, spanMax == 0 ? 32 : 3), key);
            _log.Add((record, random.Next(10) > 0));
        }
    }

    /// <summary>Has the backlog get something from the log or its timetable, one part at a time.</summary>
    public void Read()
    {
        if (_isReading || TryExchange() || _backlog.FindGap(Queue, _log.Count) is not { } gap)
        {
            return;
        }

        var end = Math.Min(gap.End, gap.First + random.Next(1, 30));
        SortedRecord[] records =
        [
            .. _log[(int)gap.First..(int)end].Where(one => one.IsBusiness || !gap.IsNew).Select(static one => one.Record),
        ];
        if (!gap.IsNew)
        {
            _backlog.Fill(gap, end, records, _now, Queue);
            return;
        }

        _isReading = true;
        Propose(
            new SortChange(Subscription, gap.First, end, [.. records.Select(static record => (record.Offset, record.Offset + 1))]),
            outcome =>
            {
                _isReading = false;
                if (outcome is { Error: ErrorCode.None })
                {
                    _backlog.Fill(gap, end, records, _now, Queue);
                }
            });
    }

    public void Receive()
    {
        List<QueuePick> picks = [];
        var isReady = _backlog.HasReady(_now, Queue);
        var rules = KeyBatches && random.Next(2) == 0 ? LeaseRules.KeyBatches : LeaseRules.None;
        _backlog.Take(random.Next(1, 6), _now, Queue, picks, rules == LeaseRules.KeyBatches);
        Assert.Equal(isReady, picks.Count > 0);
        Propose(
            new LeaseChange(Subscription, random.Next(1, 6), LeaseMs, FailuresMax: 0, new(OutstandingMax), picks)
            {
                Rules = rules,
            },
            _ => _backlog.Settle(picks, Queue));
    }

    /// <summary>Somebody is done with a record, or gives it back.</summary>
    public void Settle()
    {
        QueueRun[] leased = [.. Queue.Runs.InOrder.Where(static run => run.State == RunState.Leased)];
        if (leased.Length > 0)
        {
            var run = leased[random.Next(leased.Length)];
            var verb = random.Next(4) == 0 ? SettleVerb.Release : SettleVerb.Ack;

            // A retry goes by this time alone, so it must not follow a clock that was set back.
            var dueAt = Math.Max(_latest, _now) + random.Next(50);
            Propose(
                new SettleChange(Subscription, run.First, (int)run.Count, run.Token, verb, dueAt, 0, string.Empty),
                static _ => { });
        }
    }

    /// <summary>The next entry is committed.</summary>
    public void Apply()
    {
        if (!_entries.TryDequeue(out var entry))
        {
            return;
        }

        List<QueueOutcome> outcomes = [];
        _table.Apply(new LogIndex(++_index), new QueueCommand(entry.Now, [entry.Change]), new QueueBounds(0, _log.Count, 0), outcomes);
        foreach (var (_, key) in _table.FreedKeys)
        {
            _backlog.Free(key, Queue);
        }

        foreach (var lease in outcomes[0].Leases)
        {
            Judge(lease, outcomes[0].Leases, (LeaseChange)entry.Change, entry.Now);
        }

        entry.Then?.Invoke(outcomes[0]);
    }

    /// <summary>Who waits for an entry gives up, though it may be applied later.</summary>
    public void GiveUp()
    {
        foreach (var entry in _entries.Where(static entry => entry.Then is not null).Take(1))
        {
            entry.Then!(null);
            entry.Then = null;
        }
    }

    /// <summary>Another leader comes, with some of the entries and none of the backlog.</summary>
    public void ChangeLeader()
    {
        var kept = random.Next(_entries.Count + 1);
        Entry[] entries = [.. _entries.Take(kept)];
        _entries.Clear();
        foreach (var entry in entries)
        {
            entry.Then = null;
            _entries.Enqueue(entry);
        }

        (_backlog, _isReading, _exchange) = (new Backlog(order, Sizes with { ReadySpanMax = spanMax }), false, null);
    }

    /// <summary>Begins an exchange with the timetable, or ends the one under way, which fails now and then.</summary>
    private bool TryExchange()
    {
        if (_exchange is not { } exchange)
        {
            return (_exchange = _backlog.Delayed.BeginExchange(Queue.Aside.Count)) is not null;
        }

        if (exchange.IsFirst)
        {
            _timetable.Clear();
        }

        exchange.Records.ForEach(record => _timetable[record.Rank] = record);
        exchange.Records.Clear();
        exchange.Records.AddRange(_timetable.Values.Take(exchange.Wanted));
        exchange.Records.ForEach(record => _timetable.Remove(record.Rank));
        var rest = new TimetableRest(_timetable.Count, _timetable.Keys.FirstOrDefault(DueRank.Never));
        _backlog.Delayed.EndExchange(exchange, random.Next(10) == 0 ? null : rest);
        _exchange = null;
        return true;
    }

    private void Propose(QueueChange change, Action<QueueOutcome?> then) => _entries.Enqueue(new Entry(change, _now) { Then = then });

    private void Judge(QueueLease lease, IReadOnlyList<QueueLease> all, LeaseChange change, long now)
    {
        for (var offset = lease.First; offset < lease.First + lease.Count; offset++)
        {
            var (record, isBusiness) = _log[(int)offset];
            Assert.Equal(lease.Deliveries == 1, _delivered.Add(offset));
            Assert.True(isBusiness, $"{record} is none of the queue's business");
            Assert.True(record.NotBefore <= now, $"{record} is delivered at {now}");
            if (record.Key != 0)
            {
                // The key's leased records are its first ones, and all belong to this receive.
                var ofKey = Queue.Runs.InOrder.Where(run => run.Key == record.Key).ToList();
                var leased = ofKey.Where(static run => run.State == RunState.Leased).ToList();
                Assert.Equal(ofKey.Take(leased.Count), leased);
                Assert.All(
                    leased, run => Assert.Contains(all, one => (one.First, one.Token) == (run.First, run.Token)));
                Assert.True(change.Rules == LeaseRules.KeyBatches || leased is [{ Count: 1 }]);
                Assert.True(KeyBatches || ofKey.Count == 1);
                Batched += offset > leased[0].First ? 1 : 0;
                Assert.True(lease.Deliveries > 1 || FirstMissed(record, now) is null, $"{record} overtakes {FirstMissed(record, now)} at {now}");
            }
        }
    }

    /// <summary>A record with the same key that was due before, and has a lower offset.</summary>
    private SortedRecord? FirstMissed(SortedRecord record, long now) => _log
        .Take((int)record.Offset)
        .Where(before => before.IsBusiness && before.Record.Key == record.Key && before.Record.NotBefore <= now)
        .Select(static before => (SortedRecord?)before.Record)
        .FirstOrDefault(before => !_delivered.Contains(before!.Value.Offset));

    private sealed record Entry(QueueChange Change, long Now)
    {
        public Action<QueueOutcome?>? Then { get; set; }
    }
}
