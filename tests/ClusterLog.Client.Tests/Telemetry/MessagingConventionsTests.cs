using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using ClusterLog.Client.Tests.Queues;

namespace ClusterLog.Client.Tests.Telemetry;

[Collection(AloneCollection.Name)]
public sealed class MessagingConventionsTests : QueueTest
{
    private readonly ConcurrentQueue<string> _measured = new();
    private readonly ConcurrentDictionary<string, Histogram<double>> _histograms = new();

    [Fact]
    public async Task Histograms_Always_AdviseTheConventionalBuckets()
    {
        using var listener = Listen();
        await ProduceAsync(1);

        HashSet<double> conventional = [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10];
        Assert.All(
            ["messaging.client.operation.duration", "messaging.process.duration", "clusterlog.client.request.duration"],
            name => Assert.Superset(conventional, _histograms[name].Advice!.HistogramBucketBoundaries!.ToHashSet()));
        Assert.Contains($"messaging.client.operation.duration {Tags("send")}", _measured);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Handler_FailsOnce_MeasuresBothAttemptsWithTheConventionalTags(bool isGroup)
    {
        using var listener = Listen();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        await ProduceAsync(1);
        var attempts = 0;
        Task HandleAsync() => ++attempts == 1 ? throw new FormatException() : stop.CancelAsync();
        var options = new HandlerOptions { Retry = new RetryPolicy { Attempts = 2, Backoff = TimeSpan.FromMilliseconds(1) } };

        await (isGroup
            ? Client.ConsumeAsync("g", ["t"], (_, _) => HandleAsync(), options, stop.Token)
            : Client.WorkAsync("s", (_, _) => HandleAsync(), new WorkerOptions(), stop.Token));

        var consumer = isGroup ? "messaging.consumer.group.name=g" : "messaging.destination.subscription.name=s";
        var processed = $"messaging.process.duration {Tags("process")} {consumer}";
        Assert.Equal(
            [$"{processed} error.type=System.FormatException", processed],
            _measured.Where(line => line.StartsWith("messaging.process", StringComparison.Ordinal)));
        Assert.Equal(
            Enumerable.Repeat($"messaging.client.consumed.messages {Tags("receive")} {consumer}", isGroup ? 1 : 2),
            _measured.Where(line => line.StartsWith("messaging.client.consumed", StringComparison.Ordinal)));
    }

    private static string Tags(string operation) =>
        $"messaging.system=clusterlog messaging.operation.name={operation} messaging.operation.type={operation} messaging.destination.name=t";

    private MeterListener Listen()
    {
        var listener = new MeterListener { InstrumentPublished = Publish };
        listener.SetMeasurementEventCallback<long>((instrument, _, tags, _) => Add(instrument, tags));
        listener.SetMeasurementEventCallback<double>((instrument, _, tags, _) => Add(instrument, tags));
        listener.Start();
        return listener;
    }

    private void Publish(Instrument instrument, MeterListener listener)
    {
        if (instrument.Meter.Name == ClientTelemetry.Name)
        {
            listener.EnableMeasurementEvents(instrument);
            if (instrument is Histogram<double> histogram)
            {
                _histograms[histogram.Name] = histogram;
            }
        }
    }

    private void Add(Instrument instrument, ReadOnlySpan<KeyValuePair<string, object?>> tags) =>
        _measured.Enqueue($"{instrument.Name} {string.Join(' ', tags.ToArray().Select(tag => $"{tag.Key}={tag.Value}"))}");
}
