using ClusterLog.Gateways;
using ClusterLog.Gateways.Sessions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Web.History;

/// <summary>
/// The cluster's figures of the last hour, in memory, so that a chart is full when its page opens. Pages read it only
/// for what their user has just described. Thread safe.
/// </summary>
internal sealed partial class RecentHistory(ILocalBroker broker, TimeProvider time, ILogger<RecentHistory> logger)
    : BackgroundService
{
    public static readonly TimeSpan Length = TimeSpan.FromHours(1);

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private volatile Round[] _rounds = [];

    public IEnumerable<(DateTimeOffset Time, BrokerReading[] Brokers)> OfCluster() =>
        _rounds.Select(static round => (round.Time, Array.ConvertAll(round.Samples, static one => one.Reading)));

    public IEnumerable<(DateTimeOffset Time, QueueSample Sample)> OfQueue(string name) =>
        from round in _rounds
        let parts = Array.ConvertAll(round.Samples, one => one.Queues.GetValueOrDefault(name))
        let total = new QueueSample(
            parts.Sum(static one => one.Depth),
            parts.Sum(static one => one.AckedPerMinute),
            parts.Sum(static one => one.RetriesPerMinute))
        where total != default || round.IsComplete
        select (round.Time, total);

    public IEnumerable<(DateTimeOffset Time, long Lag)> OfGroup(string name, string[] topics)
    {
        var keys = Array.ConvertAll(topics, topic => BrokerSample.LagKey(name, topic));
        return from round in _rounds
               let lag = round.Samples.Max(one => keys.Sum(one.Lags.GetValueOrDefault))
               where lag > 0 || round.IsComplete
               select (round.Time, lag);
    }

    /// <summary>Adds nothing unless every live broker answers, because a partial sum would look like a drop.</summary>
    public async Task SampleAsync(CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var samples = await Task.WhenAll(broker.LiveBrokers.Select(
            id => broker.Peers.AskAsync<BrokerSample>(id, BrokerSample.Subject, "", cancellationToken)));
        if (samples.Length > 0 && !samples.Contains(null))
        {
            var kept = _rounds.Where(round => round.Time > now - Length && round.Time < now);
            _rounds = [.. kept, new(now, [.. samples.OfType<BrokerSample>()])];
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                // On the full minute, like the other brokers. A timer can fire a moment early.
                var pause = Interval - TimeSpan.FromTicks(time.GetUtcNow().Ticks % Interval.Ticks);
                await Task.Delay(pause + TimeSpan.FromMilliseconds(100), time, stoppingToken);

                // Older brokers cannot be asked.
                if (broker.IsServing && broker.Peers.Brokers.Count() + 1 == broker.LiveBrokers.Count)
                {
                    await SampleAsync(stoppingToken);
                }
            }
            catch (Exception error)
            {
                SampleFailed(logger, error);
            }
        }
    }

    [LoggerMessage(8001, LogLevel.Debug, "The console's charts miss a sample")]
    private static partial void SampleFailed(ILogger logger, Exception error);

    private sealed record Round(DateTimeOffset Time, BrokerSample[] Samples)
    {
        public bool IsComplete => Array.TrueForAll(Samples, static one => one.IsComplete);
    }
}
