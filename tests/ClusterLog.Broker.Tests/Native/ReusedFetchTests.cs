using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Tests.Native;

/// <summary>What has served one fetch serves the next, of any connection: nothing of the first may show in the second.</summary>
public sealed class ReusedFetchTests(DefaultBroker broker) : IClassFixture<DefaultBroker>
{
    private const int HangsAfterMs = 60_000;

    /// <summary>A wait that no test sits out.</summary>
    private const int LongMs = 30_000;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact(Timeout = HangsAfterMs)]
    public async Task Fetch_AfterLargerAndFailedOnes_HasOnlyItsOwn()
    {
        await using var client = await OpenAsync("mixed", partitions: 3);
        await client.ProduceAsync("mixed", 0, RawFrames.Batch("zero"));
        await client.ProduceAsync("mixed", 1, RawFrames.Batch("one"));
        FetchRequest[] earlier = [Of("mixed", 0, 1, 2), Of("mixed", 0, 9), Of("mixed", 0, 2, 2), Of("mixed"), Of("mixed", new int[10_001])];
        foreach (var request in earlier)
        {
            await client.TryAskAsync(request with { MaxWaitMs = 0 });
            var response = await client.AskAsync<FetchRequest, FetchResponse>(Of("mixed", 2, 1));
            Assert.Equal(["2:", "1:one"], response.Partitions.Select(Text));
        }
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Fetch_WhoseClientLeavesWhileAShardHasIt_DisturbsNoOther()
    {
        await using var client = await OpenAsync("left", partitions: 2);
        await client.ProduceAsync("left", 0, RawFrames.Batch("theirs"));
        await client.ProduceAsync("left", 1, RawFrames.Batch("ours"));
        var host = broker.Cluster[1];
        using (var gate = new Gate())
        {
            host.Shards.Post(host.Metadata.Snapshot.FindPartition("left", 0)!.Group, gate);
            await gate.Entered;
            await using (var leaving = await broker.Cluster.OpenRawAsync(1, Cancelled))
            {
                await leaving.SendAsync(1, Of("left", 0));
                await leaving.SendAsync(2, Of("left", 0) with { MinBytes = 1 << 20 });
                await UntilInFlightAsync(2);
            }

            await client.SendAsync(7, Of("left", 1));
        }

        Assert.Equal(["1:ours"], (await client.ReceiveAsync())!.Body<FetchResponse>().Partitions.Select(Text));
        await UntilInFlightAsync(0);
        Assert.Equal(0, host.ClientBytesBuffered);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Fetches_ThatTimeOutAndAreWokenAtOnce_EachGetTheirOwnRecords()
    {
        const int Partitions = 4;
        const int Records = 100;
        await using var producer = await OpenAsync("busy", Partitions);
        var consumers = Enumerable.Range(0, 2 * Partitions).Select(i => FollowAsync(i % Partitions, waitMs: i < Partitions ? 1 : LongMs)).ToArray();
        for (var i = 0; i < Records * Partitions; i++)
        {
            await producer.ProduceAsync("busy", i % Partitions, RawFrames.Batch($"{i}"));
        }

        await Task.WhenAll(consumers);

        async Task FollowAsync(int partition, int waitMs)
        {
            await using var client = await broker.Cluster.OpenRawAsync(1, Cancelled);
            for (var next = 0; next < Records;)
            {
                var response = await client.AskAsync<FetchRequest, FetchResponse>(
                    RawFrames.Fetch("busy", partition, next, minBytes: 1, waitMs: waitMs));
                var records = RawFrames.Records(Assert.Single(response.Partitions).Batches).ToList();
                Assert.True(records.Count > 0 || waitMs != LongMs);
                foreach (var record in records)
                {
                    Assert.Equal((next, $"{(next * Partitions) + partition}"), record);
                    next++;
                }
            }
        }
    }

    private static FetchRequest Of(string topic, params int[] partitions) =>
        new(LongMs, 1, 1 << 20, [.. partitions.Select(partition => new FetchPartition(topic, partition, 0, 1 << 20))]);

    private static string Text(FetchedPartition fetched)
    {
        Assert.Equal(ErrorCode.None, fetched.Error);
        return $"{fetched.Partition}:{string.Join(',', RawFrames.Records(fetched.Batches).Select(static record => record.Value))}";
    }

    private async Task<RawClient> OpenAsync(string topic, int partitions)
    {
        await broker.Cluster.CreateTopicAsync(topic, partitions, replicas: 1, Cancelled);
        for (var partition = 0; partition < partitions; partition++)
        {
            await broker.Cluster.LeaderOfAsync(topic, partition, Cancelled);
        }

        return await broker.Cluster.OpenRawAsync(1, Cancelled);
    }

    private async Task UntilInFlightAsync(int requests)
    {
        while (broker.Cluster[1].ClientConnections.RequestsInFlight != requests)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System, Cancelled);
        }
    }

    /// <summary>Keeps a shard from its works until it is disposed of.</summary>
    private sealed class Gate : IShardWork, IDisposable
    {
        private readonly TaskCompletionSource _entered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private volatile bool _isOpen;

        public Task Entered => _entered.Task;

        public bool IsLong => true;

        public void Run(Shard shard)
        {
            _entered.SetResult();
            SpinWait.SpinUntil(() => _isOpen);
        }

        public void Dispose() => _isOpen = true;
    }
}
