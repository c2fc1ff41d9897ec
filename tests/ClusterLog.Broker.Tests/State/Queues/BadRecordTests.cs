using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Replication.Foundation.Features;
using RecordHeader = ClusterLog.Client.RecordHeader;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>One bad record harms only itself, with the .NET client and a real broker.</summary>
public sealed class BadRecordTests(DefaultBroker broker) : IClassFixture<DefaultBroker>, IAsyncDisposable
{
    private const string Failed = "clusterlog.failed.";

    private readonly ClusterLogClient _client = broker.Cluster.CreateClient();
    private readonly string _name = Guid.NewGuid().ToString("N");

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    [Fact]
    public async Task Suspects_OfSeveralPartitions_ComeOnePerConnection_AndHandlersRunThemAlone()
    {
        await broker.Cluster.WaitUntilLevelAsync(FeatureLevel.Safeguards, Cancelled);
        await using var raw = await SubscribeAsync(partitions: 2);
        for (var partition = 0; partition < 2; partition++)
        {
            await raw.ProduceAsync(_name, partition, RawFrames.Batch("a", "b", "c"));
            await raw.ReceiveAsync(RawWorker.Receive(_name, _name, records: 3, leaseMs: 2, partitions: partition));
        }

        var suspect = Assert.Single((await raw.ReceiveAsync(RawWorker.Receive(_name, _name, records: 3, waitMs: 20_000))).Leases);
        Assert.Equal(1, suspect.Count);
        Assert.Empty((await raw.ReceiveAsync(RawWorker.Receive(_name, _name, waitMs: 50, partitions: [1, 0]))).Leases);
        await raw.SettleAsync(_name, _name, suspect.Settled(SettleVerb.Ack));
        Assert.Single((await raw.ReceiveAsync(RawWorker.Receive(_name, _name, waitMs: 20_000, leaseMs: 600_000, partitions: 1))).Leases);

        using var stop = new CancellationTokenSource();
        var (running, overlaps, done) = (0, 0, 0);
        await _client.WorkAsync(
            _name,
            async (_, token) =>
            {
                Interlocked.Add(ref overlaps, Interlocked.Increment(ref running) - 1);
                await _client.Admin.ListTopicsAsync(token);
                Interlocked.Decrement(ref running);
                await (Interlocked.Increment(ref done) == 4 ? stop.CancelAsync() : Task.CompletedTask);
            },
            new WorkerOptions { Workers = 8 },
            stop.Token);
        Assert.Equal(0, overlaps);
    }

    [Theory]
    [InlineData(2 << 20, true)]
    [InlineData(9 << 20, true)]
    [InlineData(9 << 20, false)]
    public async Task Courier_RecordAcceptedAboveTheLimit_IsDeadLettered_AndBlocksNoOtherRedrive(int bytes, bool fits)
    {
        // The broker's limit holds for the average record of a batch.
        await using var raw = await SubscribeAsync();
        using var builder = new RecordBatchBuilder();
        var large = new byte[bytes];
        new Random(1).NextBytes(large.AsSpan(0, 4_000));
        for (var i = 0; i < 10; i++)
        {
            builder.Append(0, null, i == 0 ? large : new byte[1]);
        }

        builder.Compress(CompressionType.Gzip);
        await raw.ProduceAsync(_name, 0, builder.Build().ToArray());
        await using var worker = _client.OpenWorker(_name);
        for (var i = 0; i < 2; i++)
        {
            // The reason is cut within a surrogate pair.
            await worker.RejectAsync(await worker.ReceiveAsync(1, cancellationToken: Cancelled), new string('x', 127) + "\U0001F600", Cancelled);
        }

        Assert.Equal([bytes, 1], (await ReadAsync($"{_name}.dead", 2)).Select(static letter => letter.Value!.Value.Length));
        if (fits)
        {
            Assert.Equal(2, (await _client.Admin.RedriveAsync(_name, new() { Copies = true }, Cancelled)).Redriven);
            Assert.True((await ReadAsync(_name))[10].Value!.Value.Span.SequenceEqual(large));
            return;
        }

        // Even compressed, the copy exceeds this limit.
        Dictionary<string, string> limit = new() { ["max.record.bytes"] = "1000" };
        await _client.Admin.AlterTopicAsync(_name, limit, Cancelled);
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => _client.Admin.RedriveAsync(_name, new() { Copies = true }, Cancelled));
        Assert.StartsWith("1 dead letters were redriven, 1 were not", error.Message, StringComparison.Ordinal);
        Assert.Equal(new RedriveResult(1, 0), await _client.Admin.RedriveAsync(_name, cancellationToken: Cancelled));
    }

    [Fact]
    public async Task MalformedRecord_FailsAlone_InQueuesAndGroups()
    {
        await using var raw = await SubscribeAsync();
        var batch = RawFrames.Batch("a", "b");
        batch[^1] = 0xc1;
        RecordBatchHeader.Seal(batch);
        await raw.ProduceAsync(_name, 0, batch);
        await raw.ProduceAsync(_name, 0, RawFrames.Batch("c"));

        await using var worker = _client.OpenWorker(_name);
        Assert.Equal([0, 2], (await worker.ReceiveAsync(3, cancellationToken: Cancelled)).Select(static task => task.Record.Offset.Value));
        await using var producer = _client.CreateProducer();
        using var stop = new CancellationTokenSource();
        var options = new HandlerOptions { OnFailed = DeadLetters.To(producer, $"{_name}.dead") };
        await _client.ConsumeAsync(_name, [_name], (one, _) => one.Offset.Value == 2 ? stop.CancelAsync() : Task.CompletedTask, options, stop.Token);
        Assert.All(await ReadAsync($"{_name}.dead", 2), letter => Assert.Equal(
            ("1", "batch", batch.Length), (letter.GetHeader(Failed + "offset"), letter.GetHeader(Failed + "content"), letter.Value!.Value.Length)));
        Assert.Equal(new RedriveResult(1, 0), await _client.Admin.RedriveAsync(_name, cancellationToken: Cancelled));
    }

    [Theory]
    [InlineData("max.record.bytes", "1000", (1 << 20) - 30, 1)]
    [InlineData("cleanup", "compact", (1 << 20) - 30, 1)]
    [InlineData("cleanup", "compact", 3 << 20, 4)]
    public async Task DeadLettersTo_LargeKeylessRecord_KeepsEveryByte(string setting, string value, int bytes, int parts)
    {
        await CreateAsync(setting, value);
        var content = new byte[bytes];
        new Random(1).NextBytes(content);
        var letters = await DeadLetterAsync(new(new("t", 0), new(7), default, null, content, [new("a", null), new("a", null)]) { Priority = 3 });
        Assert.Equal(parts, letters.Count);
        Assert.True(content.SequenceEqual(letters.SelectMany(static letter => letter.Value!.Value.ToArray()).ToArray()));
        Assert.All(letters, static letter => Assert.Equal(
            (2, "3"), (letter.Headers.Count(static header => header.Name == "a"), letter.GetHeader(Failed + "priority") ?? $"{letter.Priority}")));
    }

    [Fact]
    public async Task DeadLettersTo_OversizedHeader_SendsTheRecordAsABatchInParts()
    {
        await CreateAsync("max.record.bytes", "1000");
        var letters = await DeadLetterAsync(new(new("t", 0), new(7), default, null, null, [new RecordHeader("big", new byte[2 << 20])]));
        Assert.True(RecordBatchReader.TryOpen(letters.SelectMany(static one => one.Value!.Value.ToArray()).ToArray(), out var reader).IsValid);
        Assert.True(reader.TryRead(out var record));
        Assert.Equal(2 << 20, record.Headers[0].Value!.Value.Length);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public async Task DeadLettersTo_RandomOversizedRecord_HasRangesThatCoverItsValueOnce(int seed)
    {
        var random = new Random(seed);
        await CreateAsync("cleanup", seed % 2 == 0 ? "compact" : "delete");
        var value = new byte[random.Next(1_100_000, 4_000_000)];
        random.NextBytes(value);
        RecordHeader[] headers = [new("h", new byte[random.Next(200_000)])];
        var next = 0;
        foreach (var letter in await DeadLetterAsync(new(new("t", 0), new(7), default, new byte[random.Next(1, 1000)], value, headers)))
        {
            var part = letter.Value!.Value;
            Assert.Equal($"{next}-{next + part.Length - 1}/{value.Length}", letter.GetHeader(Failed + "range"));
            Assert.True(part.Span.SequenceEqual(value.AsSpan(next, part.Length)));
            next += part.Length;
        }

        Assert.Equal(value.Length, next);
    }

    [Theory(Timeout = 120_000)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task DeadLetter_WithoutRoomForMoreHeaders_HoldsTheRecordAsABatch(bool isOfQueue)
    {
        const int HeadersMax = 1 << 20;
        await using var raw = await SubscribeAsync();
        if (isOfQueue)
        {
            // The broker's size limit holds for the average record of a batch.
            using var builder = new RecordBatchBuilder();
            for (var i = 0; i < 10; i++)
            {
                builder.Append(0, null, null, Enumerable.Repeat(new Protocol.Batches.RecordHeader("", null), i == 0 ? HeadersMax : 0).ToArray());
            }

            builder.Compress(CompressionType.Gzip);
            await raw.ProduceAsync(_name, 0, builder.Build().ToArray());
            await using var worker = _client.OpenWorker(_name);
            await worker.RejectAsync(await worker.ReceiveAsync(1, cancellationToken: Cancelled), "bad", Cancelled);
        }

        var letters = isOfQueue
            ? await ReadAsync($"{_name}.dead", 1)
            : await DeadLetterAsync(new(new("t", 0), new(7), default, null, null, [.. Enumerable.Repeat(new RecordHeader("", null), HeadersMax)]));
        Assert.All(letters, static letter => Assert.Equal("batch", letter.GetHeader(Failed + "content")));
        Assert.True(RecordBatchReader.TryOpen(letters.SelectMany(static one => one.Value!.Value.ToArray()).ToArray(), out var reader).IsValid);
        Assert.True(reader.TryRead(out var record));
        Assert.Equal(HeadersMax, record.Headers.Length);
    }

    [Fact]
    public async Task DeadLettersTo_TombstoneInACompactedTopic_DeletesNothing()
    {
        await CreateAsync("cleanup", "compact");
        var letter = Assert.Single(await DeadLetterAsync(new(new("t", 0), new(7), default, "k"u8.ToArray(), null, [])));
        Assert.Equal(("t/0/7", ""), (letter.As<string, string>().Key, letter.As<string, string>().Value));
        Assert.Equal(("k", "true"), (letter.GetHeader(Failed + "key"), letter.GetHeader(Failed + "tombstone")));
    }

    [Fact]
    public async Task DeadLettersTo_KeylessRecordInACompactedTopic_IsKeyedByTopicIdAndTimeToo()
    {
        await CreateAsync("cleanup", "compact");
        var (id, time) = (Guid.NewGuid(), DateTimeOffset.FromUnixTimeMilliseconds(5));
        var record = new ConsumedRecord(new("t", 0), new(7), time, null, "v"u8.ToArray(), []) { TopicId = id };
        var letter = Assert.Single(await DeadLetterAsync(record));
        Assert.Equal($"t/0/7@{id:N}-5", letter.As<string, string>().Key);
        Assert.Equal($"{id}", letter.GetHeader(Failed + "topic.id"));
    }

    [Theory]
    [InlineData("size", true)]
    [InlineData("size", false)]
    [InlineData("key", true)]
    [InlineData("priority", true)]
    public async Task Produce_RefusedRecordsInPipelinedBatches_StoresAllOthersOnceInOrder(string fault, bool isIdempotent)
    {
        await (fault == "size" ? CreateAsync("max.record.bytes", "100") : CreateAsync("cleanup", "compact"));
        await using var producer = _client.CreateProducer(new ProducerOptions { BatchBytesMax = 400, Idempotent = isIdempotent });
        var random = new Random(1);
        bool[] isBad = [.. Enumerable.Range(0, 250).Select(_ => random.Next(25) == 0)];
        var hasFailed = new bool[isBad.Length];
        foreach (var (i, bad) in isBad.Index())
        {
            var record = new ProducerRecord(_name, new byte[5]) { Key = new[] { (byte)i } };
            record = !bad ? record : fault switch
            {
                "size" => record with { Value = new byte[random.Next(100, 500)] },
                "key" => record with { Key = null },
                _ => record with { Priority = 1 },
            };
            await producer.EnqueueAsync(record, report => hasFailed[i] = report.Error is not null, Cancelled);
        }

        await producer.FlushAsync(Cancelled);
        Assert.Equal(isBad, hasFailed);
        Assert.Equal(Enumerable.Range(0, 250).Where(i => !isBad[i]), (await ReadAsync(_name)).Select(static one => (int)one.Key!.Value.Span[0]));
    }

    private async Task CreateAsync(string setting, string value) => await _client.Admin.CreateTopicAsync(
        _name, new CreateTopicOptions { Config = new Dictionary<string, string> { [setting] = value } }, Cancelled);

    private async Task<RawClient> SubscribeAsync(int partitions = 1)
    {
        await broker.Cluster.CreateTopicAsync(_name, partitions, replicas: 1, Cancelled);
        var raw = await broker.Cluster.OpenRawAsync(1, Cancelled);
        await raw.SubscribeAsync(_name, _name, ("failures.max", "1"));
        return raw;
    }

    private async Task<List<ConsumedRecord>> DeadLetterAsync(ConsumedRecord record)
    {
        await using var producer = _client.CreateProducer();
        await DeadLetters.To(producer, _name)(new FailedRecord(record, new FormatException(new string('\u20ac', 100_000)), 1), Cancelled);
        return await ReadAsync(_name);
    }

    private ValueTask<List<ConsumedRecord>> ReadAsync(string topic, int? count = null) => _client
        .ConsumeAsync(new ConsumeOptions { Topic = topic, UntilEnd = count is null }, Cancelled).Take(count ?? int.MaxValue).ToListAsync(Cancelled);
}
