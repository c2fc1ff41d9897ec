using ClusterLog.Client.Tests.Support;
using ClusterLog.Testing;

namespace ClusterLog.Client.Tests.Producing;

/// <summary>What a record costs the collector of whoever produces it.</summary>
public sealed class EnqueueGarbageTests : IAsyncDisposable
{
    private readonly FakeCluster _cluster = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Enqueue_OfARecordThatFitsItsBatch_AllocatesNothing()
    {
        _cluster.AddTopic("t");
        await using var client = _cluster.CreateClient();
        await using var producer = client.CreateProducer(new ProducerOptions { Linger = TimeSpan.FromSeconds(1) });
        var (record, delivered, cancel) = (new ProducerRecord("t", new byte[100]), 0, Cancel);
        Action<DeliveryReport> onDelivery = _ => delivered++;
        await producer.EnqueueAsync(record, onDelivery, Cancel);

        var bytes = Garbage.BytesOfMostCalls(() => _ = producer.EnqueueAsync(record, onDelivery, cancel).AsTask(), calls: 200);
        await producer.FlushAsync(Cancel);

        Assert.Equal((0, 401), (bytes, delivered));
    }
}
