using System.Text;
using Amazon.Kinesis.Model;
using ClusterLog.Aws.Kinesis;
using ClusterLog.Gateways.Tests.Aws.Clusters;
using ClusterLog.Protocol;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;
using static ClusterLog.Gateways.Tests.Aws.Kinesis.TestStream;

namespace ClusterLog.Gateways.Tests.Aws.Kinesis;

/// <summary>A copy here is what a restore or a link makes: another topic with the same offsets and times.</summary>
public sealed class CheckpointTests(AwsCluster cluster)
{
    [Fact]
    public async Task Checkpoint_InACopy_ContinuesWithTheSameNumbers()
    {
        var stream = await CreateTopicAsync("k-copy", 0, 20, 10, 30);
        var numbers = await NumbersAsync(stream);
        await using var events = await stream.SubscribeAsync(await stream.RegisterAsync("c"), "LATEST");
        Assert.True(await events.MoveNextAsync());

        await cluster.Native.Admin.DeleteTopicAsync(stream.Name, Token);
        await CreateTopicAsync(stream.Name, 0, 20, 10, 30, 5);
        var renamed = await CreateTopicAsync("k-copy-renamed", 0, 20, 10);

        Assert.Equal(numbers.Order(StringComparer.Ordinal), (await NumbersAsync(stream))[..4]);
        Assert.Equal("10 30 5", await AfterAsync(stream, numbers[1]));
        Assert.Equal("5", await AfterAsync(stream, events.Current.ContinuationSequenceNumber));
        Assert.Equal("10", await AfterAsync(renamed, numbers[1]));
    }

    [Fact]
    public async Task Checkpoint_BeyondACopy_ContinuesAtWhatWasWrittenSince()
    {
        var stream = await CreateTopicAsync("k-behind", 10, 20, 30, 40);
        var checkpoint = (await NumbersAsync(stream))[^1];

        await cluster.Native.Admin.DeleteTopicAsync(stream.Name, Token);
        await CreateTopicAsync(stream.Name, 10, 20);
        var append = new Dictionary<string, string> { [TopicSetting.TimestampType] = "append" };
        await cluster.Native.Admin.AlterTopicAsync(stream.Name, append, Token);
        await cluster.Brokers.SyncAsync();
        var atEnd = await stream.IteratorAsync("AFTER_SEQUENCE_NUMBER", checkpoint);
        var put = await stream.PutAsync([Entry("a"), Entry("b"), Entry("c")]);

        Assert.Equal(("a b c", "a b c"), (await stream.ReadAsync(atEnd), await AfterAsync(stream, checkpoint)));
        Assert.True(string.CompareOrdinal(put.Records[0].SequenceNumber, checkpoint) > 0);
    }

    [Fact]
    public async Task Checkpoint_OfADeletedStream_SkipsNothing()
    {
        var stream = await CreateTopicAsync("k-deleted", 10, 20);
        var checkpoint = (await NumbersAsync(stream))[^1];

        await cluster.Native.Admin.DeleteTopicAsync(stream.Name, Token);
        await CreateTopicAsync(stream.Name, 1, 2, 30);
        await Assert.ThrowsAsync<InvalidArgumentException>(() => AfterAsync(stream, checkpoint));

        await cluster.Native.Admin.DeleteTopicAsync(stream.Name, Token);
        await CreateAsync(stream.Client, stream.Name);
        await stream.PutAsync([Entry("a"), Entry("b"), Entry("c")]);
        Assert.Equal("a b c", await AfterAsync(stream, checkpoint));
    }

    [Fact]
    public async Task Checkpoint_ThatWasTrimmed_ContinuesAtTheOldestRecord()
    {
        var stream = await CreateTopicAsync("k-trimmed", 10, 20);
        var checkpoint = (await NumbersAsync(stream))[0];

        await cluster.Native.Admin.PurgeTopicAsync(stream.Name, cancellationToken: Token);
        await stream.PutAsync("a");

        Assert.Equal("a", await AfterAsync(stream, checkpoint));
    }

    [Fact]
    public async Task Checkpoint_OfAnotherStreamOrShard_IsRefused()
    {
        var stream = await CreateAsync(cluster.Kinesis[0], "k-foreign");
        await stream.PutAsync("a");

        foreach (var start in new[] { SequenceNumber.StartOf("other", 0), SequenceNumber.StartOf(stream.Name, 1) })
        {
            await Assert.ThrowsAsync<InvalidArgumentException>(() => AfterAsync(stream, $"{start.Of(new(10, 0))}"));
        }
    }

    private static async Task<string> AfterAsync(TestStream stream, string number) =>
        await stream.ReadAsync(await stream.IteratorAsync("AFTER_SEQUENCE_NUMBER", number));

    private static async Task<List<string>> NumbersAsync(TestStream stream) =>
        (await stream.GetAsync(await stream.IteratorAsync())).Records.ConvertAll(static one => one.SequenceNumber);

    /// <summary>Each record's data is its timestamp.</summary>
    private async Task<TestStream> CreateTopicAsync(string name, params int[] timestamps)
    {
        await cluster.Native.Admin.CreateTopicAsync(name, 1, cancellationToken: Token);
        await cluster.Brokers.SyncAsync();
        await using var producer = cluster.Native.CreateProducer();
        foreach (var timestamp in timestamps)
        {
            var time = DateTimeOffset.FromUnixTimeMilliseconds(timestamp);
            await producer.ProduceAsync(new(name, Encoding.UTF8.GetBytes($"{timestamp}")) { Timestamp = time }, Token);
        }

        return new(cluster.Kinesis[0], name);
    }
}
