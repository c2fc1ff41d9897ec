using ClusterLog.Raft;
using ClusterLog.Storage.Wal;

namespace ClusterLog.Storage.Tests;

public sealed class WalRunsTests
{
    private static readonly Term Term = new(3);
    private readonly WalRuns _runs = new();
    private readonly WalFile _file = new(1, 64 << 10, null);

    [Fact]
    public void Take_OfAnEntryInARun_KeepsItsFileForSegments()
    {
        _runs.Add(Run(first: 5, count: 3));
        Assert.Null(_runs.Take(new LogIndex(4), Term));
        Assert.Null(_runs.Take(new LogIndex(8), Term));
        Assert.Null(_runs.Take(new LogIndex(6), new Term(2)));
        Assert.False(_file.HasSegments);
        var run = _runs.Take(new LogIndex(7), Term)!.Value;
        Assert.True(_file.HasSegments);
        Assert.Equal((7ul, 300, 400), (run.Last.Value, run.StartOf(new LogIndex(7)), run.StartOf(new LogIndex(8))));
    }

    [Fact]
    public void Add_OfARunThatOverwritesOthers_ForgetsThoseThatItMeets()
    {
        _runs.Add(Run(first: 1, count: 3));
        _runs.Add(Run(first: 4, count: 3));
        _runs.Add(Run(first: 7, count: 3));
        _runs.Add(Run(first: 6, count: 1, term: 4));
        Assert.Equal([1, 2, 3, 6], Held());
    }

    [Theory]
    [InlineData(4, new[] { 1, 2, 3 })]
    [InlineData(6, new[] { 1, 2, 3 })]
    [InlineData(7, new[] { 1, 2, 3, 4, 5, 6 })]
    [InlineData(0, new int[0])]
    public void ForgetFrom_AnIndex_ForgetsEachRunThatReachesIt(ulong first, int[] kept)
    {
        _runs.Add(Run(first: 1, count: 3));
        _runs.Add(Run(first: 4, count: 3));
        _runs.ForgetFrom(new LogIndex(first));
        Assert.Equal(kept, Held());
    }

    [Theory]
    [InlineData(2, new[] { 1, 2, 3, 4, 5, 6 })]
    [InlineData(3, new[] { 4, 5, 6 })]
    [InlineData(6, new int[0])]
    public void ForgetThrough_AnIndex_KeepsARunThatGoesOnBehindIt(ulong last, int[] kept)
    {
        _runs.Add(Run(first: 1, count: 3));
        _runs.Add(Run(first: 4, count: 3));
        _runs.ForgetThrough(new LogIndex(last));
        Assert.Equal(kept, Held());
    }

    [Fact]
    public void BeginStarts_AfterRunsWereForgotten_UsesOnlyThoseThatNobodyMayHave()
    {
        var (written, overwritten) = (Run(first: 1, count: 3), Run(first: 4, count: 3));
        _runs.Add(written);
        _runs.Add(overwritten);
        _runs.ForgetFrom(new LogIndex(5));
        _runs.ForgetThrough(new LogIndex(6));
        Assert.Same(written.Starts, _runs.BeginStarts());
        Assert.Empty(written.Starts);
        Assert.NotSame(overwritten.Starts, _runs.BeginStarts());
        Assert.Equal(400, overwritten.StartOf(new LogIndex(7)));
    }

    private IEnumerable<int> Held() => Enumerable.Range(1, 10).Where(
        index => (_runs.Take(new LogIndex((ulong)index), Term) ?? _runs.Take(new LogIndex((ulong)index), new Term(4))) is not null);

    // Records of 100 bytes, the first of which starts at 100.
    private WalRun Run(ulong first, int count, ulong term = 3) =>
        new(_file, new LogIndex(first), new Term(term), [.. Enumerable.Range(1, count + 1).Select(i => i * 100)]);
}
