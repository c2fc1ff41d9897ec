using ClusterLog.Client.Testing.Tests;
using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;
using ClusterLog.Testing;

namespace ClusterLog.Client.Tests.Producing;

/// <summary>What producers do when as many records wait as may.</summary>
public sealed class BackpressureTests : IAsyncDisposable
{
    private readonly FakeCluster _cluster = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Produce_ToAFullQueue_WaitsAsTheBrokerSays_AndThenKnowsThatNothingIsStored()
    {
        _cluster.AddTopic("t");
        _cluster.ProduceFaults.Enqueue(ProduceFault.Reject(ErrorCode.QueueFull) with { RetryAfterMs = 3_600_000 });
        var time = new ManualTimeProvider();
        using var log = new RecordingLoggers();
        await using var client = _cluster.CreateClient(time, TimeSpan.FromHours(1), loggers: log);
        await using var producer = client.CreateProducer(
            new ProducerOptions { Linger = TimeSpan.Zero, DeliveryTimeout = TimeSpan.FromSeconds(30) });
        var call = producer.ProduceAsync(Text.Record("x"), Cancel);
        while (!log.Messages.Any(static message => message.Contains("t/0 in 01:00:00", StringComparison.Ordinal)))
        {
            await Task.Delay(1, Cancel);
        }

        while (!call.IsCompleted)
        {
            time.Advance(TimeSpan.FromSeconds(5));
            await Task.WhenAny(call, Task.Delay(1, Cancel));
        }

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => call);
        Assert.Equal((ErrorCode.QueueFull, true, false), (error.Code, error.IsTransient, error.IsOutcomeUnknown));
        Assert.Equal(1, _cluster.ReceivedProduces);
    }
}
