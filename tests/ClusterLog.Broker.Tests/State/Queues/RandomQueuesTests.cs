using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>
/// Random commands to two replicas of a table, one of which is written and read back now and then, and to a model of its queue.
/// A mirror follows the table.
/// </summary>
public sealed class RandomQueuesTests
{
    private const int Commands = 10_000;

    // A part of them is there when the first record with a delivery comes: from then on all are sorted.
    private const long DeliveriesFrom = 3_000;

    private static readonly LogIndex Subscription = new(7);

    private readonly QueueTable _table = new();
    private readonly QueueModel _model = new(Subscription);
    private readonly QueueMirror _mirror = new(Subscription);
    private QueueTable _restored = new();
    private QueueCounts _counts;
    private ulong _index;
    private long _now;
    private long _highWatermark;
    private long _startOffset;

    private PartitionQueue Queue => _table.Find(Subscription)!;

    private QueueBounds Bounds => new(_startOffset, _highWatermark, DeliveriesFrom);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Category", "Sweep")]
    public void Tables_AfterRandomCommands_KeepTheRulesAndStayEqual(int seed)
    {
        var random = new Random(seed);
        Apply(new OpenChange(Subscription, 0));
        var witness = new QueueWitness(Queue);
        while (_index < Commands)
        {
            _now += random.Next(10);
            _highWatermark += random.Next(4);
            Judge(witness, random.Next(200) == 0 ? RandomSeek(random) : random.Next(12) switch
            {
                < 5 => new LeaseChange(
                    Subscription, random.Next(1, 10), random.Next(100), FailuresMax: 3, RandomLimits(random), RandomPicks(random))
                {
                    IsStrict = random.Next(2) == 0,
                },
                < 10 => RandomSettle(random),
                < 11 => RandomSort(random),
                _ when random.Next(20) == 0 => new ShedChange(
                    Subscription, random.Next(2) * (Queue.LowWatermark + random.Next(20)), random.Next(100)),
                _ => new CopiedChange(
                    Subscription, (Queue.Runs.FirstDead?.At ?? 0) + random.Next(2), random.Next(2) == 0)
                {
                    RetryAt = random.Next(4) == 0 ? random.Next(3, 1000) : 0,
                    Count = random.Next(6),
                },
            });
            if (random.Next(100) == 0)
            {
                TrimTo(Math.Min(_highWatermark, Queue.LowWatermark + random.Next(5)));
            }

            if (random.Next(50) == 0)
            {
                Restore();
            }

            if (_index % 20 == 0)
            {
                _mirror.Step(_table, Bounds);
            }
        }

        Restore();
        Assert.Equal(Queue.NextLetter, _counts.Dead);
        Assert.All(
            new[]
            {
                _counts.Delivered, _counts.Acked, _counts.Released, _counts.Failed, _counts.Expired, _counts.Copied, _counts.Trimmed,
                _counts.Filtered, _counts.Dropped, _counts.Shed,
            },
            count => Assert.True(count > 0, $"{_counts}"));
    }

    private void Judge(QueueWitness witness, QueueChange change)
    {
        var outcome = Apply(change);
        witness.OnLeased(outcome.Leases, _index);
        if (change is SettleChange settle)
        {
            witness.OnSettled(settle, outcome.Error, _startOffset);
        }

        if (change is SeekChange seek)
        {
            witness.OnSought(seek);
        }

        witness.Look(_startOffset);
        var expected = _model.Apply(change, _index, _now, Bounds);
        Assert.Equal(expected.Error, outcome.Error);
        Assert.Equal(expected.Leases, outcome.Leases.SelectMany(static lease =>
            Enumerable.Range(0, lease.Count).Select(i => lease with { First = lease.First + i, Count = 1 })));
        CompareWithModel();
    }

    private void CompareWithModel()
    {
        var expected = _model.ToQueue();
        Assert.Equal(expected.Runs.InOrder, Queue.Runs.InOrder);
        Assert.Equal(expected.Aside.Ranges, Queue.Aside.Ranges);
        Assert.Equal(
            (expected.Next, expected.NextLetter, expected.LowWatermark), (Queue.Next, Queue.NextLetter, Queue.LowWatermark));
    }

    private QueueOutcome Apply(QueueChange change)
    {
        var command = new QueueCommand(_now, [change]);
        var read = (QueueCommand)PartitionCommandCodec.Decode(command.Encode(), out _)!;
        _index++;
        List<QueueOutcome> outcomes = [], others = [];
        _table.Apply(new LogIndex(_index), command, Bounds, outcomes);
        _restored.Apply(new LogIndex(_index), read, Bounds, others);
        _counts += _table.Counts;
        var outcome = Assert.Single(outcomes);
        Assert.Equal(outcome.Error, Assert.Single(others).Error);
        Assert.Equal(outcome.Leases, others[0].Leases);
        return outcome;
    }

    private SettleChange RandomSettle(Random random)
    {
        var verb = random.Next(10) == 0 ? (SettleVerb)random.Next(6, 8) : (SettleVerb)random.Next(1, 6);
        // Mostly somewhere in a run, or right beside it.
        var some = Queue.Runs.InOrder.ElementAtOrDefault(random.Next(Queue.Runs.Count + 1))
            ?? new QueueRun(Queue.LowWatermark, Queue.Next + 1, RunState.Waiting);
        var first = random.NextInt64(Math.Max(0, some.First - 1), some.End);
        List<QueueRun> there = [];
        Queue.Runs.Peek(first, first + 1, there);
        var token = there.Count > 0 && random.Next(10) > 0 ? there[0].Token : (ulong)random.NextInt64((long)_index);
        return new SettleChange(
            Subscription, first, random.Next(1, 4), token, verb, _now + random.Next(100), FailuresMax: 3, "no");
    }

    // Three adjacent records have the same key, or none.
    private static ulong KeyOf(long offset) => (ulong)(offset / 3 % 5);

    private List<QueuePick>? RandomPicks(Random random)
    {
        if (random.Next(3) == 0)
        {
            return null;
        }

        var picks = new List<QueuePick>();
        for (var left = random.Next(10); left > 0; left--)
        {
            var first = (Queue.Aside.First ?? Queue.LowWatermark) + random.Next(20);
            picks.Add(new QueuePick(first, random.Next(1, 4 - (int)(first % 3)), KeyOf(first), (byte)random.Next(3)));
        }

        return picks;
    }

    private SeekChange RandomSeek(Random random) =>
        new(Subscription, random.NextInt64(_startOffset, _highWatermark + 1), random.Next(2) == 0)
        {
            KeepsLetters = random.Next(2) == 0,
        };

    private SortChange RandomSort(Random random)
    {
        var first = Queue.Next + (random.Next(10) == 0 ? 1 : 0);
        var end = first + random.Next(30);
        List<(long, long)> kept = [];
        for (var offset = Queue.Aside.Count < 100 ? first + random.Next(3) : end; offset < end; offset += random.Next(1, 5))
        {
            var start = offset;
            offset = Math.Min(end, offset + random.Next(1, 10));
            kept.Add((start, offset));
        }

        return new SortChange(Subscription, first, end, kept);
    }

    private void TrimTo(long start)
    {
        _startOffset = Math.Max(_startOffset, start);
        _table.TrimTo(_startOffset);
        _restored.TrimTo(_startOffset);
        _model.TrimTo(_startOffset);
        _counts += _table.Counts;
    }

    private static QueueLimits RandomLimits(Random random) => random.Next(2) == 0 ? new(50) : new(50, LeasedMax: random.Next(1, 20));

    private void Restore()
    {
        var bytes = QueueTableHex.Of(_restored);
        Assert.Equal(QueueTableHex.Of(_table), bytes);
        var other = new QueueTable();
        other.Add(_model.ToQueue());
        Assert.Equal(QueueTableHex.Of(other), bytes);
        _restored = QueueTableHex.Read(bytes, _startOffset, out var error);
        Assert.Null(error);
    }
}
