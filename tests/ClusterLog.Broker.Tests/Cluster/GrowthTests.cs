using ClusterLog.Broker.Controllers.Moves;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.State.Groups;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>Topics that get more partitions, and clusters that get more brokers.</summary>
public sealed class GrowthTests
{
    private const string Token = "a token of the tests";

    private static readonly Dictionary<string, string> Compact = new() { ["cleanup"] = "compact" };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = 120_000)]
    public async Task Resize_UnderReadersThatBeganAtLatest_EachReadsTheNewPartitionFromItsStart()
    {
        await using var cluster = await StartAsync(1);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("t", 1, cancellationToken: Cancel);
        await ProduceAsync(cluster, "t", 0);
        await client.Admin.CreateSubscriptionAsync("s", "t", new SubscriptionOptions { From = StartPosition.Latest }, Cancel);
        var options = new ConsumeOptions { Topic = "t", From = StartPosition.Latest, FromOffsets = new Dictionary<int, Offset> { [0] = new(0) } };
        await using var plain = client.ConsumeAsync(options, Cancel).GetAsyncEnumerator(Cancel);
        Assert.True(await plain.MoveNextAsync());
        await using var released = new RawMember(cluster, "g", "a", Cancel);
        await released.BeatUntilAsync(() => released.Assignment.Count == 1);

        await client.Admin.ResizeTopicAsync("t", 2, cancellationToken: Cancel);
        await ProduceAsync(cluster, "t", 1);

        await released.BeatUntilAsync(() => released.Assignment.Count == 2);
        Assert.Equal((-1, 0), (released.Assignment[("t", 0)].CommittedOffset, released.Assignment[("t", 1)].CommittedOffset));
        await released.LeaveAsync();
        await using var member = client.JoinGroup(new() { Group = "g", Topics = ["t"], WhenNotCommitted = OffsetResetPolicy.Latest });
        await using var worker = client.OpenWorker("s");
        Assert.True(await plain.MoveNextAsync());
        var leased = Assert.Single(await worker.ReceiveAsync(10, TimeSpan.FromMinutes(1), Cancel));
        ConsumedRecord[] firsts = [plain.Current, leased.Record, await member.ConsumeAsync(Cancel).FirstAsync(Cancel)];
        Assert.All(firsts, static record => Assert.Equal((1, 0), (record.Partition.Partition, record.Offset.Value)));
    }

    [Fact(Timeout = 120_000)]
    public async Task ResizeAndCompaction_InEitherOrder_AreRefusedOnlyIfKeysWouldMove()
    {
        await using var cluster = await StartAsync(2);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("compacted", new CreateTopicOptions { Partitions = 2, Replicas = 1, Config = Compact }, Cancel);
        await client.Admin.ResizeTopicAsync("compacted", 3, cancellationToken: Cancel);
        await ProduceAsync(cluster, "compacted", 1);
        await AssertRefusedAsync(client.Admin.ResizeTopicAsync("compacted", 4, 2, Cancel), "it is compacted");
        Assert.Equal(1, cluster[1].Metadata.Snapshot.Topics["compacted"].ReplicaCount);

        await client.Admin.CreateTopicAsync("filled", 1, 1, Cancel);
        await ProduceAsync(cluster, "filled", 0);
        await client.Admin.ResizeTopicAsync("filled", 2, cancellationToken: Cancel);
        await UntilAsync(() => cluster.Running.All(static broker => broker.Metadata.Snapshot.Topics["filled"].Partitions.Length == 2));
        await AssertRefusedAsync(client.Admin.AlterTopicAsync("filled", Compact, Cancel), "partitions were added");
    }

    [Fact(Timeout = 120_000)]
    public async Task Compaction_OfATopicThatWasResizedWhileEmpty_IsAccepted()
    {
        await using var cluster = await StartAsync(1);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("t", 1, 1, Cancel);
        await client.Admin.ResizeTopicAsync("t", 2, cancellationToken: Cancel);
        await ProduceAsync(cluster, "t", 0);

        Assert.Contains(Compact.Single(), await client.Admin.AlterTopicAsync("t", Compact, Cancel));
        Assert.True(Captured(cluster).Topics["t"].WasEmptyAtResize);
    }

    [Fact(Timeout = 120_000)]
    public async Task Resize_UnderAnOrderedSubscription_IsRefusedUntilItsRecordsAreDone()
    {
        await using var cluster = await StartAsync(1);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("t", 1, 1, Cancel);
        await client.Admin.CreateSubscriptionAsync("s", "t", new() { Settings = new Dictionary<string, string> { ["order"] = "key" } }, Cancel);
        await ProduceAsync(cluster, "t", 0);
        await AssertRefusedAsync(client.Admin.ResizeTopicAsync("t", 2, cancellationToken: Cancel), "order=key");
        await using var worker = client.OpenWorker("s");
        var leased = await worker.ReceiveAsync(1, TimeSpan.FromMinutes(1), Cancel);
        await AssertRefusedAsync(client.Admin.ResizeTopicAsync("t", 2, cancellationToken: Cancel), "--force");

        await worker.AckAsync(leased, Cancel);
        await client.Admin.ResizeTopicAsync("t", 2, cancellationToken: Cancel);

        Assert.Equal(2, Captured(cluster).Topics["t"].Partitions.Length);
    }

    [Fact(Timeout = 120_000)]
    [Trait("Category", "Sweep")]
    public async Task Join_OfAnotherBroker_ReplicatesAutomaticTopics_UnlessAnOperatorLowersThem()
    {
        await using var cluster = await StartAsync(1);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("t", 1, 1, Cancel);
        await client.Admin.CreateSubscriptionAsync("s", "t", new SubscriptionOptions(), Cancel);
        await using var member = new RawMember(cluster, "g", "a", Cancel);
        await member.BeatAsync();
        var before = Captured(cluster);
        Assert.Empty(Lacking(before));

        cluster.AddJoining(2, Token, 1);
        await cluster.StartBrokerAsync(2, Cancel);
        await UntilAsync(() => Captured(cluster).ByGroup.Values.Count(static one => one is { Replicas.Length: 2, IsMoving: false }) == 2);

        Assert.Equal([InternalTopics.Groups, "s.dead"], Lacking(Captured(cluster) with { Topics = before.Topics }));
        Assert.Empty(Lacking(Captured(cluster) with { Topics = before.Topics, FeatureLevel = FeatureLevel.LeasedLimit }));
        Assert.Equal(1, Captured(cluster).Topics["t"].ReplicaCount);
        await client.Admin.ResizeTopicAsync("s.dead", replicas: 1, cancellationToken: Cancel);
        await UntilAsync(() => Captured(cluster).Topics["s.dead"].Partitions is [{ Replicas.Length: 1, IsMoving: false }]);
        Assert.Empty(Lacking(Captured(cluster)));

        static string[] Lacking(MetadataSnapshot snapshot) => [.. ReplicaGrowth.FindLacking(snapshot, 3).Select(static one => one.Topic.Name)];
    }

    [Fact(Timeout = 120_000)]
    public async Task CreateAndResize_UnderARunningProducer_TakeEffectAtOnce()
    {
        await using var cluster = await StartAsync(2);
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer(new ProducerOptions { Partitioner = static (_, count) => count - 1 });
        for (var round = 0; round < 3; round++)
        {
            await client.Admin.CreateTopicAsync("t", 1, 1, Cancel);
            var first = await producer.ProduceAsync(new ProducerRecord("t", new byte[1]), Cancel);
            await client.Admin.ResizeTopicAsync("t", 2, cancellationToken: Cancel);
            var second = await producer.ProduceAsync(new ProducerRecord("t", new byte[1]), Cancel);
            Assert.Equal((0, 0, 1), (first.Partition.Partition, first.Offset.Value, second.Partition.Partition));
            await client.Admin.DeleteTopicAsync("t", Cancel);
        }
    }

    private static async Task<TestCluster> StartAsync(int brokers)
    {
        var cluster = await TestCluster.StartAsync(brokers, Cancel, static options => (options.JoinToken, options.Groups.Coordinators) = (Token, 1));
        await cluster.WaitUntilLevelAsync(FeatureLevel.Safeguards, Cancel);
        return cluster;
    }

    private static MetadataSnapshot Captured(TestCluster cluster) => MetadataSnapshotCodec.Decode(MetadataSnapshotCodec.Encode(cluster[1].Metadata.Snapshot));

    private static async Task ProduceAsync(TestCluster cluster, string topic, int partition)
    {
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord(topic, new byte[1]) { Key = new byte[1], Partition = partition }, Cancel);
    }

    private static async Task AssertRefusedAsync(Task change, string reason)
    {
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => change);
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        while (!condition())
        {
            await Task.Delay(10, Cancel);
        }
    }
}
