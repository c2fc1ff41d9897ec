using System.Globalization;
using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Tests.Producing;

/// <summary>
/// A topic of two partitions grows. The brokers announce nothing, so the client learns a count only when it asks. A
/// record's value is its number.
/// </summary>
public sealed class RepartitioningTests : IAsyncDisposable
{
    private const int HangsAfterMs = 60_000;
    private const int Keys = 37;

    private readonly FakeCluster _cluster = new(brokers: 2) { AreTooOldToTell = true };
    private readonly TaskCompletionSource _gate = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<Task<DeliveryReport>> _sent = [];
    private readonly ClusterLogClient _client;

    public RepartitioningTests()
    {
        _cluster.AddTopic("t", 2);
        _client = _cluster.CreateClient();
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        _gate.TrySetResult();
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory(Timeout = HangsAfterMs)]
    [InlineData(true, CompressionType.None)]
    [InlineData(true, CompressionType.Zstd)]
    [InlineData(false, CompressionType.Lz4)]
    public async Task Produce_UnawareOfAGrowth_StoresEachRecordByTheNewCount(bool isIdempotent, CompressionType codec)
    {
        await using var producer = await StartAsync(
            new() { BatchBytesMax = 1_000, Idempotent = isIdempotent, Compression = codec });
        Grow(4);

        Send(producer, 500);

        await AssertStoredAsync(producer, number => HashOf(number, 4));
    }

    [Theory(Timeout = HangsAfterMs)]
    [InlineData(1 << 20)]
    [InlineData(20_000)]
    public async Task Produce_AcrossTwoGrowthsWhileNothingIsAnswered_KeepsEachKeyInOrder(int bufferBytes)
    {
        await using var producer = await StartAsync(
            new() { BatchBytesMax = 1_000, RecordBytesMax = 1_000, BufferBytesMax = bufferBytes });
        _cluster.ProduceGate = _gate.Task;
        foreach (var count in new[] { 4, 16 })
        {
            Send(producer, 300);
            Grow(count);
            await LearnAsync(producer, count);
        }

        Send(producer, 300);
        _gate.SetResult();

        await AssertStoredAsync(producer, number => HashOf(number, 16));
    }

    [Theory(Timeout = HangsAfterMs)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task FlushOrDispose_WithALingeringStaleBatch_WaitsForItsRecordsInTheChildren(bool disposes)
    {
        await using var producer = await StartAsync(new() { Linger = TimeSpan.FromSeconds(100) });
        Send(producer, 100);
        Grow(16);

        await (disposes ? producer.DisposeAsync().AsTask() : producer.FlushAsync(Cancel));

        Assert.Equal(101, producer.GetStatistics().RecordsAcknowledged);
        await AssertStoredAsync(producer, number => HashOf(number, 16));
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Produce_MixedInOneBatch_MovesOnlyWhatTheCountHasPlaced()
    {
        await using var producer = await StartAsync(new() { Linger = TimeSpan.FromSeconds(100) });
        for (var number = 0; number < 120; number++)
        {
            var record = RecordOf(number);
            _sent.Add(producer.ProduceAsync(
                (number % 3) switch
                {
                    0 => record with { Key = Text.Bytes($"pinned {number}"), Partition = 1 },
                    1 => record with { Key = null, MessageId = KeyOf(number) },
                    _ => record,
                },
                Cancel));
        }

        var keyless = producer.ProduceAsync(Text.Record("keyless", partition: null), Cancel);
        Grow(4);
        await producer.FlushAsync(Cancel);

        await AssertStoredAsync(producer, number => number % 3 == 0 ? 1 : HashOf(number, 4));
        Assert.InRange((await keyless).Partition.Partition, 0, 1);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Produce_WithExplicitPartitionsOrWithoutKeys_IsNeverRefused()
    {
        await using var producer = await StartAsync(new());
        Grow(4);

        await producer.ProduceAsync(Text.Record("explicit", partition: 1, key: "k"), Cancel);
        await producer.ProduceAsync(Text.Record("keyless", partition: null), Cancel);

        Assert.Equal(3, _cluster.ReceivedProduces);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Partitioner_AfterAGrowth_SeesTheWholeRecordAgain_AndItsExceptionFailsOnlyThatRecord()
    {
        await using var producer = await StartAsync(new()
        {
            Linger = TimeSpan.FromSeconds(100),
            Partitioner = static (record, count) => record switch
            {
                { Topic: "t", Priority: 3, Headers: [("shard", { } shard)] } => shard.Span[0] % count,
                _ => count == 2 ? 0 : throw new FormatException("No shard."),
            },
        });
        var failing = producer.ProduceAsync(Text.Record("none", partition: null), Cancel);
        for (var number = 0; number < 20; number++)
        {
            RecordHeader[] headers = [new("shard", new[] { (byte)number })];
            _sent.Add(producer.ProduceAsync(RecordOf(number) with { Priority = 3, Headers = headers }, Cancel));
        }

        Grow(4);
        await producer.FlushAsync(Cancel);

        await AssertStoredAsync(producer, static number => number % 4);
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => failing);
        Assert.IsType<FormatException>(error.InnerException);
        Assert.False(error.IsOutcomeUnknown);
    }

    [Theory(Timeout = HangsAfterMs)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Produce_WithAnUnknownOutcome_IsStoredOnce(bool wasStored)
    {
        await using var producer = await StartAsync(new());
        var number = Enumerable.Range(0, Keys).First(static one => HashOf(one, 4) >= 2);
        var lost = new ProduceFault(ErrorCode.RequestTimedOut, Applies: wasStored) { RetryAfterMs = 3_600_000 };
        _cluster.ProduceFaults.Enqueue(lost);
        var sending = producer.ProduceAsync(RecordOf(number), Cancel);
        await _cluster.WaitUntilAsync(() => _cluster.ProduceFaults.IsEmpty && CountStored() == (wasStored ? 2 : 1));

        // Only the news of another leader ends the pause. In one step, so that no answer has the count without it.
        lock (_cluster.Gate)
        {
            Grow(4);
            _cluster.MoveLeader(_cluster.Topics["t"][HashOf(number, 2)], brokerId: 1);
        }

        await LearnAsync(producer, 4);

        Assert.Equal(HashOf(number, wasStored ? 2 : 4), (await sending).Partition.Partition);
        Assert.Equal(2, CountStored());
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Produce_WhileOneParentIsStalled_HoldsBackOnlyItsChildren()
    {
        await using var producer = await StartAsync(new());
        _cluster.IsHeld = static (_, partition) => partition == 0;
        var stalled = producer.ProduceAsync(RecordIn(2), Cancel);
        Grow(4);
        await LearnAsync(producer, 4);

        var held = producer.ProduceAsync(RecordIn(2), Cancel);
        var other = await producer.ProduceAsync(RecordIn(3), Cancel);

        Assert.Equal(3, other.Partition.Partition);
        Assert.False(stalled.IsCompleted || held.IsCompleted);
        await _client.DisposeAsync();

        static ProducerRecord RecordIn(int partition) =>
            RecordOf(Enumerable.Range(0, Keys).First(number => HashOf(number, 4) == partition));
    }

    [Theory(Timeout = HangsAfterMs)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Produce_ThroughGrowthsAndLostConnections_StoresEachRecordOnceAndInOrder(int seed)
    {
        var random = new Random(seed);
        await using var producer = await StartAsync(
            new() { BatchBytesMax = 600, RecordBytesMax = 600, BufferBytesMax = 30_000, Linger = TimeSpan.Zero });
        for (var round = 1; round <= 40; round++)
        {
            Send(producer, random.Next(100));
            _cluster.ProduceFaults.Enqueue(random.Next(2) == 0 ? ProduceFault.DropAfter : ProduceFault.DropBefore);
            if (round % 10 == 5)
            {
                Grow(2 * _cluster.Topics["t"].Length);
            }

            await (_sent.Count > 0 ? _sent[random.Next(_sent.Count)] : Task.CompletedTask);
        }

        await AssertStoredAsync(producer, partitionOf: null);
    }

    private static string KeyOf(int number) => $"k{number % Keys}";

    private static int HashOf(int number, int count) => KeyHash.PartitionOf(Text.Bytes(KeyOf(number)), count);

    private static string ValueOf(int number) => number.ToString("D50", CultureInfo.InvariantCulture);

    private static ProducerRecord RecordOf(int number) => Text.Record(ValueOf(number), null, key: KeyOf(number));

    private static async Task LearnAsync(Producer producer, int count)
    {
        while (producer.Access.Metadata.Current.FindTopic("t")!.Partitions.Count < count)
        {
            await producer.Access.Metadata.RefreshAsync();
        }
    }

    /// <summary>A producer that has stored one record, and so knows the topic.</summary>
    private async Task<Producer> StartAsync(ProducerOptions options)
    {
        var producer = _client.CreateProducer(options);
        await producer.EnqueueAsync(Text.Record("first"), cancellationToken: Cancel);
        await producer.FlushAsync(Cancel);
        return producer;
    }

    private void Send(Producer producer, int count)
    {
        for (var i = 0; i < count; i++)
        {
            _sent.Add(producer.ProduceAsync(RecordOf(_sent.Count), Cancel));
        }
    }

    private void Grow(int count)
    {
        lock (_cluster.Gate)
        {
            Array.ForEach(_cluster.Topics["t"], parent => parent.CountMin = count);
            while (_cluster.Topics["t"].Length < count)
            {
                _cluster.Grow("t");
            }
        }
    }

    private int CountStored() => (int)_cluster.Topics["t"].Sum(static partition => partition.NextOffset);

    /// <summary>Each record is stored once, where its report says, and behind the earlier ones of its key.</summary>
    private async Task AssertStoredAsync(Producer producer, Func<int, int>? partitionOf)
    {
        var reports = await Task.WhenAll(_sent);
        var logs = Array.ConvertAll(_cluster.Topics["t"], static partition => partition.Records.ToList());
        Dictionary<string, (int Partition, long Offset)> latest = [];
        foreach (var (number, report) in reports.Index())
        {
            var place = (report.Partition.Partition, Offset: report.Offset.Value);
            var stored = logs[place.Partition][(int)place.Offset];
            Assert.Equal(ValueOf(number), stored.Value);
            if (partitionOf is not null)
            {
                Assert.Equal(partitionOf(number), place.Partition);
            }

            // A child has a higher number than its ancestors.
            var key = stored.Key ?? KeyOf(number);
            Assert.True(place.CompareTo(latest.GetValueOrDefault(key, (0, -1))) > 0, $"{number} is out of order.");
            latest[key] = place;
        }

        Assert.Equal(reports.Length, logs.Sum(static log => log.Count(static one => one.Value!.Length == 50)));
        ProducerAssert.BufferEmpties(producer);
    }
}
