using ClusterLog.Client.Testing.Tests;
using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Tests.Producing;

/// <summary>Records that fail and were enqueued without a callback.</summary>
public sealed class UnheardFailureTests : IAsyncDisposable
{
    private readonly FakeCluster _cluster = new();
    private readonly RecordingLoggers _log = new();
    private readonly ClusterLogClient _client;

    public UnheardFailureTests()
    {
        _cluster.AddTopic("t", 2);
        _client = _cluster.CreateClient(loggers: _log);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Flush_RecordsWithoutACallbackFailed_ThrowsTheFirstFailureOnce()
    {
        await using var producer = CreateProducer();
        await FailAsync(producer, ErrorCode.RecordTooLarge, records: 3);
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => producer.FlushAsync(Cancel));
        Assert.Equal(ErrorCode.RecordTooLarge, error.Code);
        Assert.Contains("3 records to t/0", Assert.Single(_log.Warnings), StringComparison.Ordinal);

        await producer.EnqueueAsync(Text.Record("good"), null, Cancel);
        await producer.FlushAsync(Cancel);
    }

    [Fact]
    public async Task Flush_EachFailureWasHeardOf_Succeeds()
    {
        await using var producer = CreateProducer();
        _cluster.ProduceFaults.Enqueue(ProduceFault.Reject(ErrorCode.RecordTooLarge));
        DeliveryReport? report = null;
        await producer.EnqueueAsync(Text.Record("x"), outcome => report = outcome, Cancel);
        var produced = producer.ProduceAsync(Text.Record("y"), Cancel);
        await producer.FlushAsync(Cancel);
        Assert.Equal(ErrorCode.RecordTooLarge, report!.Value.Error!.Code);
        await Assert.ThrowsAsync<ClusterLogException>(() => produced);
        Assert.Empty(_log.Warnings);
    }

    [Fact]
    public async Task Dispose_RecordWithoutACallbackFails_LogsAndDoesNotThrow()
    {
        var producer = CreateProducer();
        await FailAsync(producer, ErrorCode.KeyRequired, records: 1);
        await producer.DisposeAsync();
        Assert.Contains("1 records to t/0", Assert.Single(_log.Warnings), StringComparison.Ordinal);
    }

    // Nothing leaves by itself, so that all records are in one batch.
    private Producer CreateProducer() => _client.CreateProducer(new ProducerOptions { Linger = TimeSpan.FromHours(1) });

    private async Task FailAsync(Producer producer, ErrorCode error, int records)
    {
        _cluster.ProduceFaults.Enqueue(ProduceFault.Reject(error));
        for (var i = 0; i < records; i++)
        {
            await producer.EnqueueAsync(Text.Record($"{i}"), null, Cancel);
        }
    }
}
