using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Protocol;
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
    public async Task Fetch_WithOneCorruptSegment_ReturnsTheOtherPartitions()
    {
        var folder = "";
        await using var cluster = await TestCluster.StartAsync(1, Cancelled, options =>
        {
            options.Storage.TailBytesMax = 0;
            options.Storage.SegmentFlushBytes = 1;
            folder = options.DataDirectory;
        });
        await cluster.CreateTopicAsync("t", Partitions, replicas: 1, Cancelled);
        await using var client = await cluster.OpenRawAsync(1, Cancelled);
        for (var partition = 0; partition < Partitions; partition++)
        {
            await cluster.LeaderOfAsync("t", partition, Cancelled);
            await client.ProduceAsync("t", partition, RawFrames.Batch(new string("abcd"[partition], ValueBytes)));
        }

        FetchResponse response;
        do
        {
            await Task.Delay(10, Cancelled);
            CorruptSegments(folder, "bbbbbbbb"u8);
            response = await client.AskAsync<FetchRequest, FetchResponse>(All);
        }
        while (response.Partitions[1].Error == ErrorCode.None);

        Assert.Equal(ErrorCode.StorageFailed, response.Partitions[1].Error);
        Assert.Equal([1, 0, 1, 1], response.Partitions.Select(one => one.Batches.Count));
    }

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

    private static void CorruptSegments(string folder, ReadOnlySpan<byte> content)
    {
        var start = new byte[ValueBytes];
        foreach (var path in Directory.GetFiles(folder, "*.log", SearchOption.AllDirectories))
        {
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            if (start.AsSpan(0, RandomAccess.Read(file, start, 0)).IndexOf(content) is >= 0 and var position)
            {
                RandomAccess.Write(file, "?"u8, position);
            }
        }
    }
}
