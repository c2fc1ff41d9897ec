using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.State.Groups;

/// <summary>The brokers' own topic is theirs: clients see it where they ask for it, and change only how many replicas it has.</summary>
public sealed class InternalTopicTests
{
    private const string Name = InternalTopics.Groups;

    private readonly MetadataState _metadata = new(NullLogger<MetadataState>.Instance);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Topic_OfTheBrokersOwn_IsClosedToClients()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await using var client = await cluster.OpenRawAsync(1, Cancelled);
        await client.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new("g", 0));

        var reserved = await client.TryAskAsync(new CreateTopicRequest("__clusterlog.mine", 1, 1, 0));
        Assert.Equal(ErrorCode.InvalidTopicName, reserved.Error);
        Assert.Equal(ErrorCode.InvalidTopicName, (await client.TryAskAsync(new DeleteTopicRequest(Name, 0))).Error);
        Assert.Equal(ErrorCode.InvalidTopicName, (await client.TryAskAsync(
            new AlterTopicRequest(Name, 0, [KeyValuePair.Create("retention.bytes", "1")]))).Error);
        Assert.Equal(ErrorCode.InvalidTopicName, (await client.TryAskAsync(new ResizeTopicRequest(Name, 32, 0, 0))).Error);
        Assert.Equal(ErrorCode.None, (await client.TryAskAsync(new ResizeTopicRequest(Name, 0, 1, 0))).Error);
        Assert.Equal(ErrorCode.InvalidTopicName, (await client.TryAskAsync(
            RawFrames.Produce(Name, 0, RawFrames.Batch(-1, -1, -1, "v")))).Error);
        Assert.Equal(ErrorCode.InvalidTopicName, (await client.TryAskAsync(new GetRequest(Name, 0, new([1]), 0))).Error);
        var fetched = await client.AskAsync<FetchRequest, FetchResponse>(RawFrames.Fetch(Name, 0, 0));
        Assert.Equal(ErrorCode.InvalidTopicName, fetched.Partitions[0].Error);
        var listed = await client.AskAsync<ListOffsetsRequest, ListOffsetsResponse>(new([new(Name, 0, -1), new(Name, 0, -2)]));
        Assert.All(listed.Partitions, static partition => Assert.Equal(ErrorCode.InvalidTopicName, partition.Error));

        Assert.Empty((await client.AskAsync<MetadataRequest, MetadataResponse>(new((IReadOnlyList<string>?)null))).Topics);
        var named = await client.AskAsync<MetadataRequest, MetadataResponse>(new([Name]));
        Assert.Equal(16, Assert.Single(named.Topics).Partitions.Count);
        Assert.Equal(16, (await client.AskAsync<DescribeTopicRequest, DescribeTopicResponse>(new(Name))).Partitions.Count);
        var status = await client.AskAsync<ClusterStatusRequest, ClusterStatusResponse>(new());
        Assert.Equal(16, status.Replicas.Count(static replica => replica.Topic == Name));

        // Nothing of that has harmed it.
        await using var member = new RawMember(cluster, "g", "a", Cancelled) { Topics = [], Pattern = "*" };
        await member.BeatAsync();
        Assert.Empty(member.Assignment);
        Assert.All(cluster[1].Health.Reasons, static reason => Assert.Fail(reason));
    }

    [Fact]
    public void Create_OfTheSameTopicAgain_FindsItMade()
    {
        var options = new MetadataOptions { BrokerCount = 1 };
        _metadata.Apply(new LogIndex(1), MetadataCommandCodec.Encode(new RegisterBrokerCommand(new BrokerInfo(1, "h", 1, "h:2", "h:3", "v", 1))));
        for (var entry = 2UL; entry < 4; entry++)
        {
            // Two brokers ask at once, or the answer was lost. The second one has another idea of how many there should be.
            var asked = new CreateTopicCommand(Name, (int)entry, 0, InternalTopics.CreationId, []);
            var (command, _) = MetadataPreparation.Prepare(asked, _metadata.Snapshot, options);
            Assert.Equal(ErrorCode.None, _metadata.Apply(new LogIndex(entry), MetadataCommandCodec.Encode(command!)).Error);
        }

        var captured = MetadataSnapshotCodec.Decode(MetadataSnapshotCodec.Encode(_metadata.Snapshot));
        foreach (var snapshot in new[] { _metadata.Snapshot, captured })
        {
            Assert.Equal(2, snapshot.Coordinators()?.Partitions.Length);
            Assert.All(snapshot.ByGroup.Values, static partition => Assert.True(partition.IsInternal));
        }
    }

    [Fact]
    public void Prepare_OfReservedNames_TellsTheBrokersFromClients()
    {
        var topics = new TestTopics();
        topics.AddBroker(1, "");
        topics.AddBroker(2, "");
        var options = new MetadataOptions { BrokerCount = 2, TopicsMax = 0, PartitionsPerTopicMax = 1 };
        var own = new CreateTopicCommand(Name, 16, 0, InternalTopics.CreationId, []);
        var (command, refusal) = MetadataPreparation.Prepare(own, topics.Snapshot, options);
        Assert.Null(refusal);
        Assert.Equal((16, 2), (((CreateTopicCommand)command!).Placement.Length, ((CreateTopicCommand)command).ReplicaCount));
        (_, refusal) = MetadataPreparation.Prepare(own with { CreationId = 5, PartitionCount = 1 }, topics.Snapshot, options);
        Assert.Equal(ErrorCode.InvalidTopicName, refusal?.Error);

        // The earlier versions among the brokers could not serve it.
        Assert.Equal(ErrorCode.FeatureLevelTooLow, FeatureGate.Refuse(own, topics.Snapshot with { FeatureLevel = 3 })?.Error);
        Assert.Null(FeatureGate.Refuse(own, topics.Snapshot with { FeatureLevel = 4 }));
        Assert.False(FeatureGate.IsAboutToRise(FeatureLevel.Groups, topics.Snapshot));

        // A client can reach a new cluster before its first broker has registered.
        Assert.True(FeatureGate.IsAboutToRise(FeatureLevel.Groups, MetadataSnapshot.Empty));

        // A client had the name before it was the brokers': that topic goes on as it is, and can be deleted.
        topics.Set(Name, 1);
        Assert.NotNull(topics.Snapshot.FindPartition(Name, 0));
        Assert.NotNull(MetadataPreparation.Prepare(new DeleteTopicCommand(Name), topics.Snapshot, options).Command);
    }
}
