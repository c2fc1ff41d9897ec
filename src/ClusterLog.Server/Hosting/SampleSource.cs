using System.Text.Json;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Gateways;
using Microsoft.Extensions.Hosting;

namespace ClusterLog.Server.Hosting;

/// <summary>Answers the consoles of all brokers with this one's figures. It measures only when asked.</summary>
internal sealed class SampleSource(GatewayAccess broker) : IHostedService
{
    /// <summary>The consoles ask at about the same time, and share one sample.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private Task<byte[]>? _latest;
    private long _takenAt;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        broker.Services.GatewayQuestions.Serve(BrokerSample.Subject, _ => GetAsync());
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private Task<byte[]> GetAsync()
    {
        var time = broker.Services.Time;
        lock (_gate)
        {
            if (_latest is null || (_latest.IsCompleted && time.GetElapsedTime(_takenAt) > AgeMax))
            {
                _takenAt = time.GetTimestamp();
                _latest = Task.Run(TakeAsync);
            }

            return _latest;
        }
    }

    private async Task<byte[]> TakeAsync()
    {
        var services = broker.Services;
        var totals = await SummaryReader.ReadAsync(services);
        var reading = new BrokerReading(
            services.Options.BrokerId, TimeSpan.FromMilliseconds(services.UptimeMs), totals.LogBytes,
            totals.RecordsIn, totals.BytesIn, totals.RecordsOut, totals.BytesOut,
            totals.LatencyBoundsUs, totals.LatencyCounts);
        var (depths, hiddenQueues) = await broker.Survey.Queues.LookAsync();
        var (groups, hiddenGroups) = await broker.Survey.Groups.LookAsync(CancellationToken.None);
        var queues = (
            from one in depths
            let depth = one.Ready + one.Delayed + one.Leased + one.Waiting
            let sample = new QueueSample(depth, one.LastMinute.Acked, one.LastMinute.Redelivered)
            where sample != default
            orderby depth + sample.AckedPerMinute descending
            select (one.Subscription, sample)).Take(BrokerSample.SeriesMax).ToDictionary();
        var lags = (
            from one in groups
            where one.Records > 0
            orderby one.Records descending
            select (BrokerSample.LagKey(one.Group, one.Topic), one.Records))
            .Take(BrokerSample.SeriesMax).ToDictionary();
        var isComplete = hiddenQueues + hiddenGroups == 0
            && Math.Max(queues.Count, lags.Count) < BrokerSample.SeriesMax;
        return JsonSerializer.SerializeToUtf8Bytes(new BrokerSample(reading, queues, lags, isComplete));
    }
}
