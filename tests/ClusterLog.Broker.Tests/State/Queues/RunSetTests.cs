using ClusterLog.Broker.State.Queues;

namespace ClusterLog.Broker.Tests.State.Queues;

public sealed class RunSetTests
{
    private readonly RunSet _runs = new();

    [Fact]
    public void Add_BetweenTwoPartsOfARun_MakesItOne()
    {
        var whole = new QueueRun(10, 20, RunState.Dead) { At = 5, Failures = 1, Reason = "no" };
        _runs.Add(whole.Cut(10, 13));
        _runs.Add(whole.Cut(15, 20));
        Assert.Equal(2, _runs.Count);
        _runs.Add(whole.Cut(13, 15));
        Assert.Equal([whole], _runs.InOrder);
        Assert.Equal((10, 0, 0, 10), (_runs.Records, _runs.Leased, _runs.Waiting, _runs.Dead));
    }

    [Fact]
    public void Remove_OfARange_CutsTheRunsAtItsEnds()
    {
        var (first, second) = (new QueueRun(0, 10, RunState.Leased) { Token = 1 }, new QueueRun(10, 20, RunState.Waiting) { At = 7 });
        _runs.Add(first);
        _runs.Add(second);
        List<QueueRun> peeked = [];
        _runs.Peek(4, 12, peeked);
        Assert.Equal([first.Cut(4, 10), second.Cut(10, 12)], peeked);
        Assert.Equal([first, second], _runs.InOrder);
        _runs.Remove(4, 12);
        Assert.Equal([first.Cut(0, 4), second.Cut(12, 20)], _runs.InOrder);
        Assert.Equal((12, 4, 8, 0), (_runs.Records, _runs.Leased, _runs.Waiting, _runs.Dead));
    }

    [Fact]
    public void FirstDue_OfSeveral_IsTheOneThatHasBeenForLongest()
    {
        var late = new QueueRun(0, 1, RunState.Waiting) { At = 30 };
        var leased = new QueueRun(4, 5, RunState.Leased) { Token = 1, At = 20 };
        var waiting = new QueueRun(2, 3, RunState.Waiting) { At = 20 };
        var dead = new QueueRun(6, 7, RunState.Dead) { At = 10 };
        Array.ForEach([late, leased, waiting, dead], _runs.Add);
        Assert.Equal(20, _runs.NextDue);
        Assert.Null(_runs.FirstDue(19));
        Assert.Equal(waiting, _runs.FirstDue(20));
        _runs.Remove(2, 3);
        Assert.Equal(leased, _runs.FirstDue(100));
        Assert.Equal(dead, _runs.FirstDead);
    }

    [Fact]
    public void FindDead_OfARangeOfLetters_FindsWhoHasAnyOfThem()
    {
        var dead = new QueueRun(100, 110, RunState.Dead) { At = 5 };
        _runs.Add(dead);
        Assert.All(new[] { 5L, 9, 14 }, letter => Assert.Equal(dead, _runs.FindDead(letter)));
        Assert.Null(_runs.FindDead(4));
        Assert.Null(_runs.FindDead(15));
        Assert.Equal(dead, _runs.FindDead(0, 6));
    }

    [Fact]
    public void IsHeld_OfAKey_IsTrueAsLongAsAnyRunHasIt()
    {
        _runs.Add(new QueueRun(0, 3, RunState.Waiting) { Key = 5 });
        _runs.Add(new QueueRun(3, 4, RunState.Waiting) { Key = 6 });
        Assert.Equal(2, _runs.Count);
        _runs.Remove(1, 2);
        _runs.Remove(0, 1);
        Assert.True(_runs.IsHeld(5));
        _runs.Remove(2, 3);
        Assert.Equal((false, true, false), (_runs.IsHeld(5), _runs.IsHeld(6), _runs.IsHeld(0)));
    }

    [Theory]
    [InlineData(1, 300)]
    [InlineData(2, 300)]
    [InlineData(3, 1_000_000)]
    [Trait("Category", "Sweep")]
    public void Set_AfterRandomSteps_HoldsWhatADictionaryOfSingleRecordsDoes(int seed, int offsets)
    {
        var random = new Random(seed);
        var records = new SortedDictionary<long, QueueRun>();
        for (var step = 0; step < 100_000; step++)
        {
            var first = random.Next(offsets);
            var end = first + random.Next(1, 20);
            var taken = new List<QueueRun>();
            _runs.Peek(first, end, taken);
            _runs.Remove(first, end);
            AssertSame(TakeEach(records, first, end), taken);

            if (random.Next(3) > 0)
            {
                var run = RandomRun(random, first, end);
                _runs.Add(run);
                AddEach(run, records);
            }

            if (step % 10_000 == 9_999)
            {
                AssertHolds(records);
            }
        }
    }

    // Few values, so that many neighbours are alike. Letters are as far apart as offsets, so that none is there twice.
    private static QueueRun RandomRun(Random random, long first, long end)
    {
        var state = (RunState)random.Next(1, 5);
        return new QueueRun(first, end, state)
        {
            At = state == RunState.Dead ? first : random.Next(3), Failures = random.Next(2), Key = (ulong)random.Next(2),
        };
    }

    private static List<QueueRun> TakeEach(SortedDictionary<long, QueueRun> records, long first, long end)
    {
        var taken = new List<QueueRun>();
        for (var offset = first; offset < end; offset++)
        {
            if (records.Remove(offset, out var record))
            {
                taken.Add(record);
            }
        }

        return taken;
    }

    private static void AddEach(QueueRun run, SortedDictionary<long, QueueRun> records)
    {
        for (var offset = run.First; offset < run.End; offset++)
        {
            records.Add(offset, run.Cut(offset, offset + 1));
        }
    }

    private static void AssertSame(IEnumerable<QueueRun> records, IEnumerable<QueueRun> runs)
    {
        var singles = new SortedDictionary<long, QueueRun>();
        foreach (var run in runs)
        {
            AddEach(run, singles);
        }

        Assert.Equal(records, singles.Values);
    }

    private void AssertHolds(SortedDictionary<long, QueueRun> records)
    {
        AssertSame(records.Values, _runs.InOrder);
        var runs = _runs.InOrder.ToList();
        Assert.DoesNotContain(runs.Zip(runs.Skip(1)), pair => pair.Second.Continues(pair.First));
        Assert.Equal(runs.Count, _runs.Count);
        Assert.Equal(
            (Of(RunState.Leased), Of(RunState.Waiting), Of(RunState.Dead), Of(RunState.Parked)),
            (_runs.Leased, _runs.Waiting, _runs.Dead, _runs.Parked));
        Assert.Equal(records.Keys.First(), _runs.First);
        Assert.Equal(records.Values.Where(record => record.State < RunState.Dead).Min(record => record.At), _runs.NextDue);
        Assert.Equal(records.Values.Where(record => record.State == RunState.Dead).Min(record => record.At), _runs.FirstDead?.At);

        int Of(RunState state) => records.Values.Count(record => record.State == state);
    }
}
