using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using Google.Cloud.PubSub.V1;
using Google.Protobuf;

namespace ClusterLog.Gateways.Tests.PubSub;

public sealed class GrownTopicTests(SecureCluster secure) : PubSubTest(secure)
{
    [Fact]
    public async Task Publish_WhileTheTopicGrows_StoresNoMovedKeyBehindItsSplit()
    {
        await Cluster.Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.ExactGrowth, Token);
        var name = Stored("orders");
        await SubscribeAsync();
        await Cluster.SyncAsync();
        var count = 4 * Cluster.Brokers[0].Metadata.Snapshot.Topics[name].Partitions.Length;
        var growing = Admin.GrowTopicAsync(name, count, cancellationToken: Token);
        var published = await Task.WhenAll(Enumerable.Range(0, 8).Select(PublishUntilGrownAsync));
        await growing;
        await Cluster.SyncAsync();

        var step = Cluster.Brokers[0].Metadata.Snapshot.Topics[name].Config.Splits!.Last;
        var read = await Cluster.Client.ConsumeAsync(new() { Topic = name, UntilEnd = true }, Token).ToListAsync(Token);
        Assert.Equal(published.Sum(), read.Count);
        Assert.DoesNotContain(read, record => record.Partition.Partition is var parent
            && parent < step.From
            && record.Offset.Value >= step.Offsets[parent]
            && KeyHash.PartitionOf(record.Key!.Value.Span, count) != parent);

        async Task<int> PublishUntilGrownAsync(int key)
        {
            var message = new PubsubMessage { Data = ByteString.CopyFromUtf8("x"), OrderingKey = $"k{key}" };
            var total = 0;
            do
            {
                total += (await Clients.PublishAsync(Topic, [message, message])).Count;
            }
            while (!growing.IsCompleted);
            return total;
        }
    }
}
