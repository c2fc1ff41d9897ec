using ClusterLog.Client;
using ClusterLog.Links.Native;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using static ClusterLog.Kafka.Tests.KafkaCluster;
using static ClusterLog.Links.Tests.Native.SourceProbe;
using FetchedPartition = ClusterLog.Links.Sources.FetchedPartition;

namespace ClusterLog.Links.Tests.Native;

public sealed class NativeReaderTests(TwoSites sites) : IAsyncDisposable
{
    private readonly NativeSource _source = sites.Target.Open(sites.Source.LinkTo(LinkProtocol.ClusterLog, ""));

    [Fact]
    public async Task Fetch_ReturnsCommittedRecords_AndEndsAtAnOpenTransaction()
    {
        var topic = await sites.Source.CreateTopicAsync();
        await using var producer = sites.Source.Native.CreateTransactionalProducer(topic);
        await using var aborted = await producer.BeginTransactionAsync(Cancelled);
        await aborted.ProduceAsync(Record(topic, "aborted"), Cancelled);
        await aborted.AbortAsync(Cancelled);
        await using var committed = await producer.BeginTransactionAsync(Cancelled);
        await committed.ProduceAsync(Record(topic, "committed"), Cancelled);
        await committed.CommitAsync(Cancelled);
        await using var open = await producer.BeginTransactionAsync(Cancelled);
        await open.ProduceAsync(Record(topic, "open"), Cancelled);

        var fetched = await _source.FetchAsync(topic, 0);

        Assert.Equal(("2=committed", 4, false), (fetched.Text(), fetched.NextOffset, fetched.HasCompactedGap));
        Assert.Equal(new SourceRange(0, 4, 5), fetched.Range);
        var ranges = await _source.ReadRangesAsync([new(topic, 0), new(topic, 1)], Cancelled);
        Assert.Equal(fetched.Range, Assert.Single(ranges).Value);
        var again = await _source.FetchAsync(topic, 4, fetched.Mark);
        Assert.Equal((FetchOutcome.Read, 4), (again.Outcome, again.NextOffset));
        Assert.Equal(FetchOutcome.Read, (await _source.FetchAsync(topic, 4, again.Mark)).Outcome);
        Assert.Equal(FetchOutcome.Truncated, (await _source.FetchAsync(topic, 4, again.Mark ^ 1)).Outcome);
    }

    [Fact]
    public async Task Fetch_SourceTrimmedWithinABatch_CutsItAndKeepsItsAttributes()
    {
        var topic = await sites.Source.CreateTopicAsync();
        var options = new ProducerOptions { Linger = TimeSpan.FromMinutes(1), Compression = CompressionType.Zstd };
        await using var producer = sites.Source.Native.CreateProducer(options);
        var due = DateTimeOffset.FromUnixTimeMilliseconds(4_000_000_000_000);
        for (var i = 0; i < 300; i++)
        {
            var record = Record(topic, $"{i}") with { Priority = 3, DeliverAt = due, MessageId = $"m{i}" };
            await producer.EnqueueAsync(record, cancellationToken: Cancelled);
        }

        await producer.FlushAsync(Cancelled);
        await sites.Source.Native.Admin.TrimTopicAsync(topic, StartPosition.AtOffset(100), null, Cancelled);

        var below = await _source.FetchAsync(topic, 0);
        Assert.Equal((FetchOutcome.OutOfRange, new SourceRange(100, 300, 300)), (below.Outcome, below.Range));
        var fetched = await _source.FetchAsync(topic, 100);
        AssertStartsAt(100, fetched);

        // A chain of links cuts a batch that is already in the compacted form.
        var twice = CompactedBatch.TryCutFront(fetched.Batches[0].First, 110)!;
        AssertStartsAt(110, fetched with { Batches = [new(twice), .. fetched.Batches.Skip(1)] });

        void AssertStartsAt(int first, FetchedPartition part)
        {
            Assert.True(RecordBatchHeader.TryRead(part.Batches[0].FirstSpan, out var header));
            Assert.Equal((first, true), (header.BaseOffset, header.IsCompressed));
            Assert.Equal(
                Enumerable.Range(first, 300 - first).Select(i => $"{i} {i} m{i} 3 {due.ToUnixTimeMilliseconds()}"),
                from one in part.Records()
                let delivery = one.Delivery
                select $"{one.Offset} {one.Value} {delivery.MessageId} {delivery.Priority} {delivery.NotBefore}");
        }
    }

    [Fact]
    public async Task Fetch_KafkaBatch_KeepsItsFormat_UnlessItIsCut()
    {
        var topic = await sites.Source.CreateTopicAsync();
        using var producer = sites.Source.Producer("linger.ms=60000", "batch.num.messages=2");
        await Task.WhenAll(
            producer.ProduceAsync(topic, new() { Value = "a" }, Cancelled),
            producer.ProduceAsync(topic, new() { Value = "b" }, Cancelled));

        var whole = await _source.FetchAsync(topic, 0);

        Assert.True(KafkaBatch.Is(Assert.Single(whole.Batches).FirstSpan));
        Assert.Equal(("0=a 1=b", "1=b"), (whole.Text(), (await _source.FetchAsync(topic, 1)).Text()));
    }

    [Fact]
    public async Task Fetch_SeveralPartitions_WaitsForTheFirstRecord_AndReturnsALargeOneWhole()
    {
        var idle = await sites.Source.CreateTopicAsync(partitions: 2);
        var topic = await sites.Source.CreateWithAsync("max.record.bytes=4MiB");
        SourcePosition[] positions =
            [new(new(idle, 1), default, 0, -1), new(new(topic, 0), default, 0, -1), new(new(idle, 0), default, 0, -1)];
        await _source.LocateAsync([], Cancelled);
        await using var reader = _source.OpenReader(1);
        var writing = sites.Source.WriteAsync(topic, new string('x', 3 << 20));

        await UntilAsync(async () =>
        {
            using var fetch = await reader.FetchAsync(positions, bytesMax: 1000, Patience, Cancelled);
            if (fetch.Partitions[1].NextOffset > 0)
            {
                Assert.Equal([0, 1, 0], fetch.Partitions.Select(static one => one.NextOffset));
                Assert.Equal(3 << 20, Assert.Single(fetch.Partitions[1].Records()).Value.Length);
                Assert.True(fetch.WireBytes > 3 << 20);
            }

            return fetch.Partitions[1].NextOffset > 0;
        });
        await writing;
    }

    [Fact]
    public async Task Fetch_BeyondTheEnd_IsTruncated()
    {
        var topic = await sites.Source.CreateTopicAsync();
        Assert.Equal(FetchOutcome.Truncated, (await _source.FetchAsync(topic, 1)).Outcome);
    }

    [Fact]
    public void Translate_DamagedResponse_StaysWithinTheRange() => Assert.All(Enumerable.Range(0, 2000), static seed =>
    {
        var random = new Random(seed);
        using var builder = new RecordBatchBuilder();
        builder.Append(0, null, "a"u8.ToArray(), []);
        builder.Append(0, null, "b"u8.ToArray(), []);
        var batch = builder.Build().ToArray();
        batch[random.Next(batch.Length)] = (byte)random.Next(256);
        RecordBatchHeader.Seal(batch);
        var length = random.Next(4) == 0 ? random.Next(batch.Length) : batch.Length;
        var (offset, range) = (random.Next(3), new SourceRangeResult(ErrorCode.None, 0, 2, random.Next(1, 4)));
        var result = new SourceFetchResult(range, HistoryCheck.Matches, 7, 0, [new(batch, 0, length)]);

        var fetched = NativeResults.Translate(new(new("t", 0), default, offset, -1), result, new("broker", 1));

        var isRead = fetched.Outcome == FetchOutcome.Read;
        Assert.InRange(fetched.NextOffset, isRead ? offset + 1 : offset, isRead ? range.End : offset);
        Assert.True(isRead || (fetched.Batches.Count == 0 && fetched.Message is not null));
    });

    public ValueTask DisposeAsync() => _source.DisposeAsync();
}
