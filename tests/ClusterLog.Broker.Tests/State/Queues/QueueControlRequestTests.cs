using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>Seek, Peek and TraceRecord, over a raw connection.</summary>
public sealed class QueueControlRequestTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Requests_ThatMakeNoSense_AreRefusedWithTheirCode()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await cluster.CreateTopicAsync("orders", 1, 1, Cancelled);
        await using var client = await cluster.OpenRawAsync(1, Cancelled);
        await client.SubscribeAsync("mails", "orders");
        await client.ProduceAsync("orders", 0, RawFrames.Batch(-1, -1, -1, "v"));
        while (cluster[1].Metadata.Snapshot.FeatureLevel < FeatureLevel.QueueControl)
        {
            await Task.Delay(10, Cancelled);
        }

        Assert.Equal(ErrorCode.InvalidArgument, (await client.TryAskAsync(new SeekRequest("mails", "orders", 0, 0, -1, false))).Error);
        Assert.Equal(ErrorCode.UnknownSubscription, (await client.TryAskAsync(new SeekRequest("bills", "orders", 0, 0, 0, false))).Error);
        Assert.Equal(ErrorCode.UnknownPartition, (await client.TryAskAsync(new SeekRequest("mails", "orders", 1, 0, 0, false))).Error);
        Assert.Equal(ErrorCode.InvalidArgument, (await client.TryAskAsync(new PeekRequest("mails", "orders", 0, 0, 1, 1))).Error);
        Assert.Equal(
            ErrorCode.InvalidArgument, (await client.TryAskAsync(new PeekRequest("mails", "orders", 0, WorkState.Ready, 0, 1))).Error);
        Assert.Equal(ErrorCode.OffsetOutOfRange, (await client.TryAskAsync(new TraceRecordRequest("mails", "orders", 0, 1, 0))).Error);

        // What the partition does not hold stands for the nearest that it does.
        Assert.Equal(1, (await client.AskAsync<SeekRequest, SeekResponse>(new("mails", "orders", 0, 0, 7, true))).Next);
    }
}
