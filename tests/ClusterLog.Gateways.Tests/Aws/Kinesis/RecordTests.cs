using System.Text;
using Amazon.Kinesis;
using Amazon.Kinesis.Model;
using ClusterLog.Aws.Kinesis;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Aws.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;
using static ClusterLog.Gateways.Tests.Aws.Kinesis.TestStream;

namespace ClusterLog.Gateways.Tests.Aws.Kinesis;

public sealed class RecordTests(AwsCluster cluster)
{
    private AmazonKinesisClient Kinesis => cluster.Kinesis[0];

    [Fact]
    public async Task PutRecords_KeepsOrderInEachShard_AndOtherProtocolsSeeTheKeys()
    {
        var stream = await CreateAsync(Kinesis, "k-order", 2);

        // The MD5 of "a" starts with 0c, and that of "b" with 92.
        var put = await stream.PutAsync(
            Enumerable.Range(0, 500).Select(static i => Entry($"{i}", i % 2 == 0 ? "a" : "b")));

        var reader = stream with { Client = cluster.Kinesis[2] };
        foreach (var shard in (int[])[0, 1])
        {
            var read = (await reader.GetAsync(await reader.IteratorAsync(shard: ShardMap.IdOf(shard)))).Records;
            var sent = Enumerable.Range(0, 250).Select(i => (2 * i) + shard).ToList();
            Assert.Equal(sent.Select(static i => $"{i}"), read.Select(TextOf));
            Assert.Equal(
                sent.Select(i => put.Records[i].SequenceNumber), read.Select(static one => one.SequenceNumber));
        }

        var native = await cluster.Native
            .ConsumeAsync(new ConsumeOptions { Topic = stream.Name, Partitions = [1] }, Token).FirstAsync(Token);
        Assert.Equal("b", Encoding.UTF8.GetString(native.Key!.Value.Span));
    }

    [Fact]
    public async Task GetShardIterator_StartsAtEachTypeOfPosition()
    {
        var stream = await CreateAsync(Kinesis, "k-iterators");
        var put = (await stream.PutAsync([Entry("a"), Entry("b"), Entry("c")])).Records;
        var (latest, future) = (await stream.IteratorAsync("LATEST"), DateTime.UnixEpoch.AddYears(1000));
        var waiting = await stream.IteratorAsync("AT_TIMESTAMP", time: future);
        await stream.PutAsync("d");

        var page = await stream.GetAsync(await stream.IteratorAsync(), limit: 1);
        var last = await stream.GetAsync(page.NextShardIterator, limit: 3);

        Assert.Equal(("a", true), (TextOf(Assert.Single(page.Records)), page.MillisBehindLatest > 0));
        Assert.Equal((3, 0L), (last.Records.Count, last.MillisBehindLatest));
        Assert.Equal("d", await stream.ReadAsync(latest));
        Assert.Equal("", await stream.ReadAsync(waiting));
        Assert.Equal("b c d", await FromAsync("AT_SEQUENCE_NUMBER", put[1].SequenceNumber));
        Assert.Equal("c d", await FromAsync("AFTER_SEQUENCE_NUMBER", put[1].SequenceNumber));
        var start = (await stream.ShardsAsync())[0].SequenceNumberRange.StartingSequenceNumber;
        Assert.Equal("a b c d", await FromAsync("AFTER_SEQUENCE_NUMBER", start));

        // This SDK sends whole seconds.
        var arrival = page.Records[0].ApproximateArrivalTimestamp!.Value.AddSeconds(-1);
        Assert.Equal("a b c d", await stream.ReadAsync(await stream.IteratorAsync("AT_TIMESTAMP", time: arrival)));
        var expired = ShardPosition.FromIterator(latest)!.Value.Position.ToIterator(expiresAtMs: 1);
        await Assert.ThrowsAsync<ExpiredIteratorException>(() => stream.GetAsync(expired));

        async Task<string> FromAsync(string type, string number) =>
            await stream.ReadAsync(await stream.IteratorAsync(type, number));
    }

    [Fact]
    public async Task GetRecords_OfANativeTopic_PassesOverTrimmedAndAbortedRecords()
    {
        var stream = new TestStream(Kinesis, "k-native");
        await cluster.Native.Admin.CreateTopicAsync(stream.Name, 1, cancellationToken: Token);
        var iterator = await stream.IteratorAsync();
        await stream.PutAsync("trimmed");
        await cluster.Native.Admin.PurgeTopicAsync(stream.Name, cancellationToken: Token);
        await using var producer = cluster.Native.CreateTransactionalProducer(stream.Name);
        await using (var aborted = await producer.BeginTransactionAsync(Token))
        {
            await aborted.ProduceAsync(new(stream.Name, "aborted"u8.ToArray()), Token);
            await aborted.AbortAsync(Token);
        }

        await using var committed = await producer.BeginTransactionAsync(Token);
        var keyless = await committed.ProduceAsync(new(stream.Name, "keyless"u8.ToArray()), Token);
        await committed.ProduceAsync(ProducerRecord.Deletion(stream.Name, new byte[] { 0xFF }), Token);
        Assert.Equal("", await stream.ReadAsync(iterator));
        await committed.CommitAsync(Token);

        GetRecordsResponse page = null!;
        await GatewayCluster.UntilAsync(async () => (page = await stream.GetAsync(iterator)).Records.Count > 0);
        Assert.Equal(
            [($"{keyless.Offset.Value}", "keyless"), ("/w==", "")],
            page.Records.Select(static one => (one.PartitionKey, TextOf(one))));
        Assert.Equal((0L, 8760), (page.MillisBehindLatest, (await stream.SummaryAsync()).RetentionPeriodHours));
    }

    [Fact]
    public async Task Iterator_OfAnEarlierStream_IsRefused()
    {
        var stream = await CreateAsync(Kinesis, "k-again");
        await stream.PutAsync("old");
        var iterator = await stream.IteratorAsync();

        await Kinesis.DeleteStreamAsync(new() { StreamName = stream.Name }, Token);
        await CreateAsync(cluster.Kinesis[1], stream.Name);
        await stream.PutAsync("new");

        await Assert.ThrowsAsync<ResourceNotFoundException>(() => stream.GetAsync(iterator));
        Assert.Equal("new", await stream.ReadAsync());
    }

    [Fact]
    public async Task PutRecord_ToAMirror_IsRefused()
    {
        await cluster.Brokers.CreateMirrorQueueAsync("k-mirror");

        var error = await Assert.ThrowsAsync<InvalidArgumentException>(
            () => new TestStream(Kinesis, "k-mirror").PutAsync("x"));

        Assert.Contains("read-only", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Records_OfTheLargestSize_AreStoredAndReadOneAtATime()
    {
        var (stream, largest) = (await CreateAsync(Kinesis, "k-large"), new string('x', (10 << 20) - 1));
        await stream.PutAsync(largest[..((1 << 20) - 1)]);
        Assert.Equal("ValidationException", await CodeAsync(stream.PutAsync([Entry(largest[..(1 << 20)])])));

        await Kinesis.UpdateMaxRecordSizeAsync(new() { StreamARN = stream.Arn, MaxRecordSizeInKiB = 10_240 }, Token);
        await cluster.Brokers.SyncAsync();
        await stream.PutAsync(largest);

        await Assert.ThrowsAsync<InvalidArgumentException>(() => stream.PutAsync([Entry(largest), Entry("")]));
        var first = await stream.GetAsync(await stream.IteratorAsync());
        Assert.Single(first.Records);
        Assert.Equal(largest, await stream.ReadAsync(first.NextShardIterator));
    }
}
