using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Testing;

namespace ClusterLog.Client.Tests.Producing;

public sealed class CompressionTests : IAsyncDisposable
{
    private const int Records = 400;

    private readonly FakeCluster _cluster = new();
    private readonly FakePartition _partition;

    public CompressionTests()
    {
        _partition = _cluster.AddTopic("t")[0];
    }

    public static TheoryData<CompressionType> All => [.. Enum.GetValues<CompressionType>()];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static string[] Expected => [.. Enumerable.Range(0, Records).Select(Value)];

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [MemberData(nameof(All))]
    public async Task Produce_ThenConsume_GivesTheRecordsBack(CompressionType compression)
    {
        await using var client = _cluster.CreateClient();
        await using var producer = client.CreateProducer(Options(compression));
        await EnqueueAsync(producer);
        Assert.All(Headers(), header => Assert.Equal(compression, header.Attributes.Compression));
        var read = await Text.ReadAsync(client, new ConsumeOptions { Topic = "t", UntilEnd = true });
        Assert.Equal(Expected, read.Select(Text.Value));
        Assert.Equal(_cluster.ProducedBatches.Sum(batch => batch.Length), producer.GetStatistics().BatchBytesSent);
    }

    [Theory]
    [InlineData(ErrorCode.UnsupportedCompression)]
    [InlineData(ErrorCode.InvalidBatch)]
    public async Task Produce_ToABrokerThatTakesNoCompressedBatches_SendsThemUncompressed_AndTriesAgainLater(ErrorCode refusal)
    {
        var time = new ManualTimeProvider();
        _cluster.ProduceFaults.Enqueue(ProduceFault.Reject(refusal));
        await using var client = _cluster.CreateClient(time);
        await using var producer = client.CreateProducer(Options(CompressionType.Snappy));
        var flushed = EnqueueAsync(producer);
        while (!flushed.IsCompleted)
        {
            time.Advance(TimeSpan.FromMilliseconds(20));
            await Task.WhenAny(flushed, Task.Delay(5, Cancel));
        }

        await flushed;
        Assert.Equal(Expected, _partition.Records.Select(record => record.Value));
        Assert.Equal(CompressionType.None, Headers()[^1].Attributes.Compression);

        time.Advance(TimeSpan.FromMinutes(1));
        await producer.EnqueueAsync(Text.Record(string.Concat(Expected)), null, Cancel);
        await producer.FlushAsync(Cancel);
        Assert.Equal(CompressionType.Snappy, Headers()[^1].Attributes.Compression);
    }

    [Fact]
    public async Task Produce_OneOfFiveInFlightIsRefusedCompressed_KeepsOrderWithoutLossOrDuplicate()
    {
        ProduceFault[] faults =
        [
            ProduceFault.None, ProduceFault.Reject(ErrorCode.UnsupportedCompression), ProduceFault.None, ProduceFault.None,
            ProduceFault.TimeOutAfter, ProduceFault.None, ProduceFault.DropAfter,
        ];
        Array.ForEach(faults, _cluster.ProduceFaults.Enqueue);
        var gate = new TaskCompletionSource();
        _cluster.ProduceGate = gate.Task;
        await using var client = _cluster.CreateClient();
        await using var producer = client.CreateProducer(Options(CompressionType.Brotli));
        var flushed = EnqueueAsync(producer);
        await _cluster.WaitUntilAsync(() => _cluster.ReceivedProduces == 5);
        gate.SetResult();
        await flushed;
        Assert.Equal(Expected, _partition.Records.Select(record => record.Value));
        Assert.Contains(Headers(), header => header.IsCompressed);
        Assert.Contains(Headers(), header => !header.IsCompressed);
    }

    [Fact]
    public async Task CreateProducer_WithACompressionThatIsNotKnown_Throws()
    {
        await using var client = _cluster.CreateClient();
        Assert.Throws<ArgumentOutOfRangeException>(() => client.CreateProducer(Options((CompressionType)6)));
    }

    private static ProducerOptions Options(CompressionType compression) =>
        new() { Compression = compression, BatchBytesMax = 4000, Linger = TimeSpan.FromMilliseconds(1) };

    private static string Value(int i) =>
        string.Join(", ", Enumerable.Repeat($"record {i} says the same again and again", 4));

    private static async Task EnqueueAsync(Producer producer)
    {
        for (var i = 0; i < Records; i++)
        {
            await producer.EnqueueAsync(Text.Record(Value(i)), report => Assert.Null(report.Error), Cancel);
        }

        await producer.FlushAsync(Cancel);
    }

    private List<RecordBatchHeader> Headers() => [.. _partition.Batches.Select(batch =>
    {
        Assert.True(RecordBatchHeader.TryRead(batch, out var header));
        return header;
    })];
}
