using ClusterLog.Client;
using ClusterLog.Client.Diagnosis;
using ClusterLog.Gateways;
using ClusterLog.Web.History;
using ClusterLog.Web.Ui.Controls;

namespace ClusterLog.Web.Ui.Cluster;

/// <summary>One tab's view of the brokers, shared by the health banner and the page. Its charts keep filling on every page.</summary>
internal sealed class ClusterMonitor(ConsoleSession session, RecentHistory history, TimeProvider time)
{
    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(1.8);
    private static readonly TimeSpan GapMin = TimeSpan.FromSeconds(15);

    private Task? _poll;
    private long _polledAt;
    private (DateTimeOffset Time, BrokerReading[]? Brokers) _last;

    /// <summary>Set by the first successful <see cref="UpdateAsync"/>, like <see cref="Health"/>.</summary>
    public ClusterStatus Status { get; private set; } = null!;

    public HealthReport Health { get; private set; } = null!;

    /// <summary>Short until the charts have a line to draw. A poll visits every replica on every broker.</summary>
    public TimeSpan Interval => TimeSpan.FromSeconds(Records.Samples.Count < 2 ? 2 : 5);

    public ChartHistory Records { get; } = new("In", "Out");

    public ChartHistory Bytes { get; } = new("In", "Out");

    public ChartHistory Latency { get; } = new("p50", "p99");

    public ChartHistory Disk { get; } = new("All brokers", "Largest");

    public Task UpdateAsync(CancellationToken cancellationToken)
    {
        if (_poll is null || (_poll.IsCompleted && time.GetElapsedTime(_polledAt) >= AgeMax))
        {
            (_polledAt, _poll) = (time.GetTimestamp(), PollAsync());
        }

        return _poll.WaitAsync(cancellationToken);
    }

    private async Task PollAsync()
    {
        // It has its own timeout, and must outlive the page that happened to start it.
        var status = await session.Client.Admin.PollStatusAsync([], FactCollector.UnhealthyMax, CancellationToken.None);
        var readings = Traffic.ReadingsOf(status);
        if (readings.Length > 0)
        {
            // Only where the tab has not polled: before it opened, and while it was hidden.
            foreach (var (then, brokers) in history.OfCluster().Where(round => round.Time - _last.Time > GapMin))
            {
                Add(then, brokers);
            }

            Add(time.GetUtcNow(), readings);
        }

        Status = status;
        Health = new(Doctor.Diagnose(status));
    }

    private void Add(DateTimeOffset now, BrokerReading[] brokers)
    {
        if (_last.Brokers is not null)
        {
            var traffic = new Traffic(_last.Brokers, brokers);
            Records.Add(now, traffic.PerSecond(static broker => broker.RecordsIn), traffic.PerSecond(static broker => broker.RecordsOut));
            Bytes.Add(now, traffic.PerSecond(static broker => broker.BytesIn), traffic.PerSecond(static broker => broker.BytesOut));
            Latency.Add(now, traffic.LatencyMicroseconds(0.5), traffic.LatencyMicroseconds(0.99));
        }

        long[] sizes = [.. brokers.Select(static broker => broker.LogBytes)];
        Disk.Add(now, sizes.Sum(), sizes.Max());
        _last = (now, brokers);
    }
}
