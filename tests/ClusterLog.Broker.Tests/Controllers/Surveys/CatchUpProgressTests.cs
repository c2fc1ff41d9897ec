using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.Controllers.Surveys;

public sealed class CatchUpProgressTests
{
    private readonly ManualTimeProvider _time = new();
    private readonly CatchUpProgress _progress;

    public CatchUpProgressTests() => _progress = new(_time);

    [Theory]
    [InlineData(new[] { 1600 }, "1.60 GB behind their leaders")]
    [InlineData(new[] { 1600, 1500 }, "1.50 GB behind their leaders: about 1 min 15 s left at 20.0 MB/s")]
    [InlineData(new[] { 100, 1600, 1500 }, "1.50 GB behind their leaders: about 1 min 15 s left at 20.0 MB/s")]
    [InlineData(new[] { 1500, 1600 }, "1.60 GB behind their leaders, and are not gaining on them")]
    [InlineData(new[] { 9, 5, 5, 5, 5, 5, 5, 5 }, "5.00 MB behind their leaders, and are not gaining on them")]
    [InlineData(new[] { 1600, 0, 10 }, "10.0 MB behind their leaders")]
    public void Description_LagsFiveSecondsApart_EstimatesFromTheRecentPeak(int[] megabytes, string expected)
    {
        foreach (var lag in megabytes)
        {
            _time.Advance(TimeSpan.FromSeconds(5));
            _progress.Note(new(1, 1, lag * 1_000_000L));
        }

        Assert.Equal($"the replicas are {expected}", _progress.Description);
    }

    [Fact]
    public void Description_CaughtUp_IsNull()
    {
        _progress.Note(new(1, 1, 1));
        _progress.Note(OwnLag.None);

        Assert.Null(_progress.Description);
    }
}
