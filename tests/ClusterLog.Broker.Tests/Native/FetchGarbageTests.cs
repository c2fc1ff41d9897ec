using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.Native;

/// <summary>What consumers that follow the end of their partitions cost the collector in a whole broker, from socket to socket.</summary>
[Collection(AloneCollection.Name)]
[Trait("Category", OwnProcessTests.Category)]
public sealed class FetchGarbageTests
{
    private const int HangsAfterMs = 60_000;
    private const int RoundsMax = 100;
    private const int BatchesPerRound = 5;

    /// <summary>So many fetches wait for each batch that what it costs to produce it hardly counts.</summary>
    private const int Consumers = 50;

    /// <summary>A share of what the log keeps of the batch, and less than the smallest object: for any number of partitions.</summary>
    private const int ShortBytesMax = 16;

    /// <summary>The same, and what the runtime takes to name more than eight pieces to one send.</summary>
    private const int LongBytesMax = 100;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory(Timeout = HangsAfterMs)]
    [InlineData(1, 100, ShortBytesMax)]
    [InlineData(8, 100, ShortBytesMax)]
    [InlineData(8, 64 << 10, LongBytesMax)]
    public async Task Fetch_ThatIsWokenByACommit_AllocatesNothingOfItsOwn(int partitions, int bytes, int garbageMax)
    {
        await using var cluster = await TestCluster.StartAsync(
            1, Cancelled, options => options.Storage.TailBytesMax = 1 << 20, payloadBlockBytes: 1 << 20);
        await cluster.CreateTopicAsync("t", partitions, replicas: 1, Cancelled);
        for (var partition = 0; partition < partitions; partition++)
        {
            await cluster.LeaderOfAsync("t", partition, Cancelled);
        }

        using var connection = new BlockingConnection(cluster[1].ClientEndPoint);

        // The cheapest round counts: in the others a pool has grown, or the broker has done something else meanwhile.
        var produce = RawFrames.Of(1, RawFrames.Produce("t", 0, RawFrames.Batch(new string('v', bytes))));
        var least = long.MaxValue;
        for (var round = 0; round < RoundsMax && least > garbageMax; round++)
        {
            var fetches = Enumerable.Range(round * BatchesPerRound, BatchesPerRound).Select(end => FetchAt(end, partitions)).ToArray();
            var before = GC.GetTotalAllocatedBytes(precise: true);
            var received = 0L;
            foreach (var fetch in fetches)
            {
                received += Follow(connection, fetch, produce);
            }

            least = Math.Min(least, (GC.GetTotalAllocatedBytes(precise: true) - before) / (BatchesPerRound * Consumers));
            Assert.True(received > (long)BatchesPerRound * Consumers * bytes);
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"{least} bytes for each fetch of {partitions} partitions");
        Assert.InRange(least, 0, garbageMax);
    }

    /// <summary>A fetch at the end of all partitions, of which only the first gets records.</summary>
    private static byte[] FetchAt(long end, int partitions) => RawFrames.Of(2, new FetchRequest(
        HangsAfterMs,
        MinBytes: 1,
        MaxBytes: 1 << 10,
        [.. Enumerable.Range(0, partitions).Select(partition => new FetchPartition("t", partition, partition == 0 ? end : 0, 1 << 10))]));

    /// <summary>On one connection the fetches reach the shard before the batch does, so each waits. Gives the bytes of all answers.</summary>
    private static long Follow(BlockingConnection connection, byte[] fetch, byte[] produce)
    {
        for (var i = 0; i < Consumers; i++)
        {
            connection.Send(fetch);
        }

        connection.Send(produce);
        var received = 0L;
        for (var i = 0; i < Consumers + 1; i++)
        {
            received += connection.ReceiveResponse();
        }

        return received;
    }
}
