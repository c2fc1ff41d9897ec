using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Storage.Foundation;
using ClusterLog.Testing;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Tests.Foundation.Telemetry;

public sealed class StallMonitorTests : IDisposable
{
    private readonly TestMeters _meters = new();
    private readonly ManualTimeProvider _time = new();
    private readonly Lines _log = [];
    private readonly PrometheusExporter _exporter;
    private readonly StallMonitor _stalls;

    public StallMonitorTests()
    {
        _exporter = new PrometheusExporter(_meters);
        _stalls = new StallMonitor(TimeSpan.FromMilliseconds(100), new BrokerMetrics(_meters), _time, _log);
    }

    public void Dispose()
    {
        _exporter.Dispose();
        _meters.Dispose();
    }

    [Fact]
    public void Stalls_AreCountedAtOnce_AndLoggedOncePerInterval()
    {
        foreach (var milliseconds in new[] { 99, 500, 1000, 500 })
        {
            _stalls.Observe(StallCause.WalFsync, TimeSpan.FromMilliseconds(milliseconds));
            _stalls.Log();
        }

        AssertScraped("stalls_total{cause=\"wal_fsync\"} 3", "stalled_seconds_total{cause=\"wal_fsync\"} 2", "stalls_total{cause=\"wal_roll\"} 0");
        Assert.Single(_log);

        _time.Advance(StallMonitor.LogInterval);
        _stalls.Log();

        Assert.Equal(2, _log.Count);
        Assert.Matches(@"^Stall: one wal_fsync took 500 ms at \S+$", _log[0]);
        Assert.Matches(@"^Stall: one wal_fsync took 1000 ms at \S+; 2 such stalls took 1500 ms in total$", _log[1]);
    }

    [Fact]
    public void GcPause_InTheTurnsOfTwoShards_CountsOnceAndNotAgainstThem()
    {
        var (before, pause) = (GC.GetTotalPauseDuration(), TimeSpan.FromSeconds(1));

        _stalls.ObserveTurn(pause, before, before + pause);
        _stalls.ObserveTurn(3 * pause, before, before + pause);

        AssertScraped("stalls_total{cause=\"gc_pause\"} 1", "stalls_total{cause=\"shard_turn\"} 1", "stalled_seconds_total{cause=\"shard_turn\"} 2");
    }

    private void AssertScraped(params string[] expected) =>
        Assert.All(expected, line => Assert.Contains($"clusterlog_broker_{line}", _exporter.Scrape().Split('\n')));

    private sealed class Lines : List<string>, ILogger
    {
        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Add(formatter(state, exception));

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;
    }
}
