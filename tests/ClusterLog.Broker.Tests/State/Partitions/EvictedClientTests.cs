using System.Text;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.State.Partitions;

public sealed class EvictedClientTests
{
    private const int PipelinedMax = 100;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task ProduceAsync_SeveralBatchesAfterEviction_AreStoredOnceInOrder()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await cluster.CreateTopicAsync("t", partitions: 1, replicas: 1, Cancelled);
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer(new() { BatchBytesMax = 1 });
        await using var others = await cluster.OpenLeaderAsync("t", 0, Cancelled);
        await producer.ProduceAsync(new("t", "before"u8.ToArray()), Cancelled);
        foreach (var ids in Enumerable.Range(1, ProducerTable.ProducersMax).Chunk(PipelinedMax))
        {
            foreach (var id in ids)
            {
                await others.SendAsync((uint)id, RawFrames.Produce("t", 0, RawFrames.Batch((1L << 52) + id, 0, 0, "")));
            }

            foreach (var _ in ids)
            {
                Assert.Equal(ErrorCode.None, (await others.ReceiveAsync())!.Error);
            }
        }

        string[] after = [.. Enumerable.Range(0, 20).Select(static i => $"after {i}")];
        await Task.WhenAll(
            after.Select(one => producer.ProduceAsync(new("t", Encoding.UTF8.GetBytes(one)), Cancelled)));

        Assert.Equal(["before", .. after], (await others.ReadAllAsync("t", 0)).Where(static one => one.Length > 0));
    }
}
