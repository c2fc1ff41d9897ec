using Amazon.Kinesis;
using Amazon.Kinesis.Model;
using ClusterLog.Aws.Kinesis;
using ClusterLog.Aws.Wire;
using ClusterLog.Gateways.Tests.Aws.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Testing;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;
using static ClusterLog.Gateways.Tests.Aws.Kinesis.TestStream;

namespace ClusterLog.Gateways.Tests.Aws.Kinesis;

public sealed class FanOutTests(AwsCluster cluster)
{
    /// <summary>The next event that has records.</summary>
    internal static async Task<SubscribeToShardEvent> NextAsync(IAsyncEnumerator<SubscribeToShardEvent> events)
    {
        do
        {
            Assert.True(await events.MoveNextAsync());
        }
        while (events.Current.Records.Count == 0);
        return events.Current;
    }

    [Theory]
    [Trait("Category", "Sweep")]
    [InlineData("AT_SEQUENCE_NUMBER")]
    [InlineData("AFTER_SEQUENCE_NUMBER")]
    public async Task SubscribeToShard_PushesRecords_AndIsTakenOverOnAnotherBroker(string type)
    {
        var stream = await CreateAsync(cluster.Kinesis[0], "k-fan-" + type);
        var consumer = await stream.RegisterAsync("c");
        await stream.PutAsync("before");

        await using var events = await stream.SubscribeAsync(consumer, "LATEST");
        await stream.PutAsync("first");
        var first = await NextAsync(events);
        await stream.PutAsync("second");
        var elsewhere = stream with { Client = cluster.Kinesis[1] };
        IAsyncEnumerator<SubscribeToShardEvent> taken = null!;
        await GatewayCluster.UntilAsync(async () => await Xunit.Record.ExceptionAsync(async () =>
            taken = await elsewhere.SubscribeAsync(consumer, type, first.ContinuationSequenceNumber))
            is not ResourceInUseException);
        await using var resumed = taken;

        Assert.Equal("first", TextOf(Assert.Single(first.Records)));
        Assert.Equal("second", TextOf(Assert.Single((await NextAsync(resumed)).Records)));
        var error = await Assert.ThrowsAsync<KinesisEventStreamException>(async () =>
        {
            await NextAsync(events);
            await NextAsync(events);
        });
        Assert.IsType<ResourceInUseException>(error.InnerException);
    }

    [Fact]
    public async Task SubscribeToShard_OfADeregisteredConsumer_EndsWithAnError()
    {
        var stream = await CreateAsync(cluster.Kinesis[0], "k-fan-gone");
        var consumer = await stream.RegisterAsync("c");
        await using var events = await stream.SubscribeAsync(consumer);

        await stream.Client.DeregisterStreamConsumerAsync(new() { ConsumerARN = consumer }, Token);

        var error = await Assert.ThrowsAsync<KinesisEventStreamException>(() => NextAsync(events));
        Assert.IsType<ResourceNotFoundException>(error.InnerException);
        await Assert.ThrowsAsync<ResourceNotFoundException>(() => stream.SubscribeAsync(consumer));
    }

    [Fact]
    public void Frame_OfAnException_AlsoHasItsCodeAndMessageInHeaders()
    {
        var message = $"é{new string('x', 300)}";
        var frame = EventStream.Frame("exception", "AccessDeniedException", "text", "{}"u8, message);

        var headers = Amazon.Runtime.EventStreams.EventStreamMessage.FromBuffer(frame, 0, frame.Length).Headers;

        Assert.Equal("AccessDeniedException", headers[":error-code"].AsString());
        Assert.Equal($"?{new string('x', 254)}", headers[":error-message"].AsString());
    }

    [Fact]
    public void Open_TakesOverOnlyAnOlderSubscriptionOfTheSameShard()
    {
        var (time, topic) = (new ManualTimeProvider(), Guid.NewGuid());
        var registry = new SubscriptionRegistry(time);
        var first = Open(0);
        using var otherShard = Open(1);

        Assert.Equal("ResourceInUseException", Assert.Throws<AwsException>(() => Open(0)).Type);
        time.Advance(TimeSpan.FromSeconds(5));
        using var second = Open(0);
        first.Dispose();

        Assert.Equal((true, false, false), (first.IsTakenOver, second.IsTakenOver, otherShard.IsTakenOver));
        Assert.Throws<AwsException>(() => Open(0));

        SubscriptionRegistry.Claim Open(int shard) => registry.Open(topic, "c", shard, TimeSpan.FromSeconds(5));
    }
}
