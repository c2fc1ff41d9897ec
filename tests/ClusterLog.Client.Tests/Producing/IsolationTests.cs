using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;
using ClusterLog.Testing;

namespace ClusterLog.Client.Tests.Producing;

/// <summary>A held or unavailable partition does not stall work that can go elsewhere.</summary>
public sealed class IsolationTests : IAsyncDisposable
{
    private readonly FakeCluster _cluster = new(brokers: 2);
    private readonly ManualTimeProvider _time = new();
    private readonly ClusterLogClient _client;
    private readonly Producer _producer;

    public IsolationTests()
    {
        // The clock stands still, so no timeout can end a stall.
        _client = _cluster.CreateClient(_time, requestsInFlightMax: 4, bootstrap: 1);
        _producer = _client.CreateProducer(new ProducerOptions
        {
            Linger = TimeSpan.Zero, BatchBytesMax = 500, RecordBytesMax = 500, BufferBytesMax = 20_000,
        });
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        // The client first, or the producer would wait for its held batches.
        await _client.DisposeAsync();
        await _producer.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory(Timeout = 60_000)]
    [InlineData("t", 8)]
    [InlineData("other", 0)]
    public async Task Produce_WhileHeldPartitionsFillBufferAndWindow_DeliversAndReadsOthersInOrder(string topic, int partition)
    {
        _cluster.AddTopic("t", 9);
        _cluster.AddTopic("other");
        _cluster.IsHeld = static (name, number) => name == "t" && number < 8;
        Task[] held = [.. Enumerable.Range(0, 1000).Select(i => _producer.EnqueueAsync(Text.Record($"{i:D100}", i % 8), null, Cancel).AsTask())];
        await _cluster.WaitUntilAsync(() => _cluster.ReceivedProduces >= 8);

        string[] values = [.. Enumerable.Range(0, 300).Select(static i => $"{i:D100}")];
        await Task.WhenAll(values.Select(value => _producer.ProduceAsync(Text.Record(value, partition, topic), Cancel)));

        var read = await Text.ReadAsync(_client, new ConsumeOptions { Topic = topic, Partitions = [partition], UntilEnd = true });
        Assert.Equal(values, read.Select(Text.Value));
        Assert.Equal(2, (await _client.Admin.ListTopicsAsync(Cancel)).Count);
        Assert.False(held[^1].IsCompleted);
        Assert.InRange(_producer.GetStatistics().BufferedBytes, 10_000, 20_000);
    }

    [Fact(Timeout = 60_000)]
    public async Task Produce_WhileAnotherTopicIsLookedUp_IsDelivered()
    {
        _cluster.AddTopic("t");
        await _producer.ProduceAsync(Text.Record("first"), Cancel);

        var missing = _producer.ProduceAsync(Text.Record("x", topic: "missing"), Cancel);
        await _producer.ProduceAsync(Text.Record("second"), Cancel);

        Assert.False(missing.IsCompleted);
    }

    [Theory(Timeout = 60_000)]
    [InlineData("leaderless")]
    [InlineData("unreachable")]
    [InlineData("held")]
    public async Task Produce_WithoutAKey_AvoidsAPartitionThatIs(string trouble)
    {
        var partitions = _cluster.AddTopic("t", 3);
        if (trouble == "held")
        {
            _cluster.IsHeld = static (_, number) => number == 1;
            await _producer.EnqueueAsync(Text.Record("held", 1), null, Cancel);
            await _cluster.WaitUntilAsync(() => _cluster.ReceivedProduces == 1);
            await _producer.ProduceAsync(Text.Record("free", 0), Cancel);
            _time.Advance(TimeSpan.FromSeconds(1));
        }
        else if (trouble == "unreachable")
        {
            await _cluster.Brokers[1].StopAsync();
        }
        else
        {
            _cluster.MoveLeader(partitions[1], 0);
        }

        var used = new SortedSet<int>();
        for (var i = 0; i < 12; i++)
        {
            used.Add((await _producer.ProduceAsync(Text.Record("v", partition: null), Cancel)).Partition.Partition);
            _time.Advance(TimeSpan.FromMilliseconds(10));
        }

        Assert.Equal([0, 2], used);
    }

    [Fact(Timeout = 60_000)]
    public async Task Produce_WithoutAKey_LeavesAnOpenBatchOnABrokerThatStoppedAnswering()
    {
        _cluster.AddTopic("t", 2);
        await Task.WhenAll(_producer.ProduceAsync(Text.Record("v", 0), Cancel), _producer.ProduceAsync(Text.Record("v", 1), Cancel));
        var keyless = Text.Record("v", partition: null);
        var frozen = (await _producer.ProduceAsync(keyless, Cancel)).Partition.Partition;
        _cluster.IsHeld = (_, number) => number == frozen;
        await _producer.EnqueueAsync(keyless, null, Cancel);
        await _cluster.WaitUntilAsync(() => _cluster.ReceivedProduces == 4);
        var stuck = _producer.ProduceAsync(keyless, Cancel);

        // The round trip ends after the sender's periodic visit.
        _time.Advance(TimeSpan.FromSeconds(2));
        await _producer.ProduceAsync(Text.Record("v", 1 - frozen), Cancel);
        await _producer.ProduceAsync(Text.Record("v", 1 - frozen), Cancel);

        Assert.Equal(1 - frozen, (await _producer.ProduceAsync(keyless, Cancel)).Partition.Partition);
        Assert.False(stuck.IsCompleted);
    }

    [Fact(Timeout = 60_000)]
    public async Task Produce_WhileRecordsWaitAndTheTopicGrows_KeepsTheOrderInEachPartition()
    {
        _cluster.AddTopic("t");
        var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var producer = _client.CreateProducer(new ProducerOptions
        {
            Linger = TimeSpan.Zero, BatchBytesMax = 500, RecordBytesMax = 500, BufferBytesMax = 20_000, Partitioner = static (_, count) => count - 1,
        });
        await SendAsync(0);
        _cluster.ProduceGate = gate.Task;
        Task[] waiting = [.. Enumerable.Range(1, 500).Select(SendAsync)];

        _cluster.Grow("t");
        await producer.Access.Metadata.RefreshAsync();
        await producer.Access.Metadata.RefreshAsync();
        var last = SendAsync(501);
        gate.SetResult();
        await Task.WhenAll([.. waiting, last]);

        var read = await Text.ReadAsync(_client, new ConsumeOptions { Topic = "t", UntilEnd = true });
        Assert.Equal(Enumerable.Range(0, 502).Select(static i => $"{i:D100}"), read.OrderBy(static one => one.Partition).Select(Text.Value));
        ProducerAssert.BufferEmpties(producer);

        Task SendAsync(int i) => producer.ProduceAsync(Text.Record($"{i:D100}", partition: null), Cancel);
    }

    [Fact(Timeout = 60_000)]
    public async Task Produce_WhenARefusalOvertakesATransientError_StillBacksOff()
    {
        _cluster.AddTopic("t");
        _cluster.AddTopic("other");
        _cluster.ProduceFaults.Enqueue(ProduceFault.Reject(ErrorCode.QueueFull) with { IsOvertaken = true, RetryAfterMs = 1000 });
        _cluster.ProduceFaults.Enqueue(ProduceFault.Reject(ErrorCode.KeyRequired));
        for (var i = 0; i < 3; i++)
        {
            await _producer.EnqueueAsync(Text.Record(new string('x', 300)), null, Cancel);
        }

        await _cluster.WaitUntilAsync(() => _cluster.ReceivedProduces >= 2);
        await _producer.ProduceAsync(Text.Record("v", topic: "other"), Cancel);
        await _producer.ProduceAsync(Text.Record("v", topic: "other"), Cancel);

        Assert.Equal(4, _cluster.ReceivedProduces);
    }
}
