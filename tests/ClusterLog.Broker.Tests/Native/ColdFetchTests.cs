using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.Native;

/// <summary>What fetches of records that are on disk only take of a broker's memory.</summary>
public sealed class ColdFetchTests
{
    private const int HangsAfterMs = 60_000;
    private const int Partitions = 4;
    private const int ValueBytes = 300 << 10;

    private static readonly FetchRequest All = new(
        MaxWaitMs: 0,
        MinBytes: 1,
        MaxBytes: 4 << 20,
        [.. Enumerable.Range(0, Partitions).Select(static partition => new FetchPartition("t", partition, 0, 1 << 20))]);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact(Timeout = HangsAfterMs)]
    public async Task Fetch_WhileOthersHoldMuch_IsAnsweredWithLess_AndAllMemoryGoesBack()
    {
        await using var cluster = await TestCluster.StartAsync(
            1, Cancelled, static options => (options.Storage.TailBytesMax, options.Storage.SegmentFlushBytes) = (0, 1));
        await cluster.CreateTopicAsync("t", Partitions, replicas: 1, Cancelled);
        await using var client = await cluster.OpenRawAsync(1, Cancelled);
        for (var partition = 0; partition < Partitions; partition++)
        {
            await cluster.LeaderOfAsync("t", partition, Cancelled);
            await client.ProduceAsync("t", partition, RawFrames.Batch(new string('v', ValueBytes)));
        }

        var memory = cluster[1].ReadMemory;
        var others = memory.Rent((int)ColdFetches.CrowdedBytes);

        // The records leave memory once they are in segments.
        while (await BatchesAsync(client) is not [1, 1, 0, 0])
        {
            await Task.Delay(10, Cancelled);
        }

        memory.Return(others);
        Assert.All(await BatchesAsync(client), static count => Assert.Equal(1, count));
        while (memory.UsedBytes + memory.FreeBytes > 0)
        {
            await Task.Delay(10, Cancelled);
        }
    }

    private static async Task<int[]> BatchesAsync(RawClient client) =>
        [.. (await client.AskAsync<FetchRequest, FetchResponse>(All)).Partitions.Select(static partition => partition.Batches.Count)];
}
