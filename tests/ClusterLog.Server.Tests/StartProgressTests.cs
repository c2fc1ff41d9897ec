using ClusterLog.Server.Hosting;
using ClusterLog.Testing;

namespace ClusterLog.Server.Tests;

public sealed class StartProgressTests
{
    [Fact]
    public async Task Report_UntilDisposed_NamesWhatIsAwaitedAtEachInterval()
    {
        var time = new ManualTimeProvider();
        using var writer = new StringWriter { NewLine = "\n" };
        var progress = new StartProgress(writer, time);
        Assert.Empty(writer.ToString());

        time.Advance(StartProgress.Interval);
        progress.Awaited = () => "broker 2: 1 of 1 replicas have no leader";
        time.Advance(StartProgress.Interval);
        await progress.DisposeAsync();
        time.Advance(StartProgress.Interval);

        Assert.Equal(
            "Still starting after 10 s: opening the data directories and the ports.\n"
            + "Still starting after 20 s: broker 2: 1 of 1 replicas have no leader.\n",
            writer.ToString());
    }

    [Fact]
    public async Task ReportStop_DuringTheStart_SaysSoAndEndsTheReports()
    {
        var time = new ManualTimeProvider();
        using var writer = new StringWriter { NewLine = "\n" };
        await using var progress = new StartProgress(writer, time);

        await progress.ReportStopAsync();
        time.Advance(StartProgress.Interval);

        Assert.Equal("Stopping as soon as the data directories are open.\n", writer.ToString());
    }
}
