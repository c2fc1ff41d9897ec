using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client;

namespace ClusterLog.Broker.Tests.Native;

/// <summary>
/// What requests cost the collector in a whole broker, from socket to socket, on whatever thread. Limits are the same for all
/// sizes, so that nobody can copy a batch into memory of its own unseen.
/// </summary>
[Collection(AloneCollection.Name)]
[Trait("Category", OwnProcessTests.Category)]
public sealed class GarbageTests
{
    private const int HangsAfterMs = 60_000;
    private const int RoundsMax = 100;
    private const int RequestsPerRound = 30;

    /// <summary>The entry and its slice, which the log keeps, are 112 bytes. No further object fits: the least has 24.</summary>
    private const int ProduceBytesMax = 120;

    /// <summary>The same on each of three brokers.</summary>
    private const int ReplicatedProduceBytesMax = 344;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory(Timeout = HangsAfterMs)]
    [InlineData(100)]
    [InlineData(64 << 10)]
    public async Task ProduceAndFetch_OfAnySize_AllocateNoCopy(int bytes)
    {
        await using var cluster = await StartSmallBrokerAsync();
        await cluster.CreateTopicAsync("t", partitions: 1, replicas: 1, Cancelled);
        await cluster.LeaderOfAsync("t", 0, Cancelled);
        using var connection = new BlockingConnection(cluster[1].ClientEndPoint);

        var produce = RawFrames.Of(1, RawFrames.Produce("t", 0, RawFrames.Batch(new string('v', bytes))));
        var (spent, produced) = Measure(connection, _ => produce, ProduceBytesMax);
        Assert.InRange(spent, 1, ProduceBytesMax);
        var fetch = RawFrames.Of(1, RawFrames.Fetch("t", 0, produced - 1));
        (spent, _) = Measure(connection, _ => fetch, bytesMax: 0);
        Assert.Equal(0, spent);
        Assert.True(connection.Ask(fetch) > bytes);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Produce_OfAnIdempotentProducerToThreeReplicas_AllocatesWhatTheLogsKeepOnly()
    {
        await using var cluster = await TestCluster.StartAsync(
            3, Cancelled, TestCluster.KeepLeaders, payloadBlockBytes: 1 << 20);
        await cluster.CreateTopicAsync("t", partitions: 1, replicas: 3, Cancelled);
        var leader = await cluster.LeaderOfAsync("t", 0, Cancelled);
        using var connection = new BlockingConnection(leader.ClientEndPoint);

        var value = new string('v', 100);
        var requests = Enumerable.Range(0, RoundsMax * RequestsPerRound)
            .Select(sequence => RawFrames.Of(1, RawFrames.Produce("t", 0, RawFrames.Batch(7, 0, sequence, value))))
            .ToArray();
        var (spent, _) = Measure(connection, sequence => requests[sequence], ReplicatedProduceBytesMax);
        Assert.InRange(spent, 1, ReplicatedProduceBytesMax);
    }

    [Theory(Timeout = HangsAfterMs)]
    [InlineData(100)]
    [InlineData(64 << 10)]
    public async Task Produce_ByTheClientLibrary_AllocatesNothingBesideTheBroker(int bytes)
    {
        await using var cluster = await StartSmallBrokerAsync();
        await cluster.CreateTopicAsync("t", partitions: 1, replicas: 1, Cancelled);
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer(new ProducerOptions { Linger = TimeSpan.Zero });
        using var delivered = new AutoResetEvent(initialState: false);
        var (record, cancelled) = (new ProducerRecord("t", new byte[bytes]), Cancelled);
        Action<DeliveryReport> onDelivery = _ => delivered.Set();
        await producer.ProduceAsync(record, cancelled);

        var (spent, requests) = Measure(
            request =>
            {
                _ = producer.EnqueueAsync(record, onDelivery, cancelled).AsTask();
                delivered.WaitOne();
            },
            ProduceBytesMax);

        Assert.InRange(spent, 1, ProduceBytesMax);
        Assert.Equal(requests + 1, producer.GetStatistics().RecordsAcknowledged);
    }

    /// <summary>One broker, whose memory of payloads is soon used again.</summary>
    private static Task<TestCluster> StartSmallBrokerAsync() =>
        TestCluster.StartAsync(1, Cancelled, options => options.Storage.TailBytesMax = 1 << 20, payloadBlockBytes: 1 << 20);

    private static (long BytesPerRequest, int Requests) Measure(BlockingConnection connection, Func<int, byte[]> requestAt, long bytesMax) =>
        Measure(request => connection.Ask(requestAt(request)), bytesMax);

    /// <summary>
    /// What most requests allocate in the cheapest round, up to one that is cheap enough, and how many requests that took: in the others a
    /// pool has grown, as it does while the disk is slow. The median, since a broker does other things meanwhile, by the clock.
    /// </summary>
    private static (long BytesPerRequest, int Requests) Measure(Action<int> ask, long bytesMax)
    {
        var (least, requests) = (long.MaxValue, 0);
        var spent = new long[RequestsPerRound];
        for (var round = 0; round < RoundsMax && least > bytesMax; round++)
        {
            for (var i = 0; i < RequestsPerRound; i++)
            {
                var before = GC.GetTotalAllocatedBytes(precise: true);
                ask(requests + i);
                spent[i] = GC.GetTotalAllocatedBytes(precise: true) - before;
            }

            Array.Sort(spent);
            least = Math.Min(least, spent[RequestsPerRound / 2]);
            requests += RequestsPerRound;
        }

        return (least, requests);
    }
}
