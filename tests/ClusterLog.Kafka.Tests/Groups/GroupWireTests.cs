using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Tests.Groups;

/// <summary>The group and its topic have the same name.</summary>
public sealed class GroupWireTests(SingleBroker cluster) : IAsyncLifetime
{
    private readonly RawClient _client = cluster.Connect();
    private string _name = "";

    private JoinGroupRequest Join => new(
        _name, 60_000, 60_000, "", null, "consumer", [new("range", ConsumerProtocol.Write(Broker.State.Groups.Subscription.Of([_name], "")))], null);

    private ConsumerGroupHeartbeatRequest Beat => new(_name, "a", 0, null, null, 60_000, [_name], null, null, []);

    public async ValueTask InitializeAsync()
    {
        _name = await cluster.CreateTopicAsync(2);
        await UntilAsync(async () => (await _client.AskAsync<FindCoordinatorResponse>(new FindCoordinatorRequest("", 0, [_name]))).Coordinators[0].NodeId == 1);
    }

    public ValueTask DisposeAsync()
    {
        _client.Dispose();
        return default;
    }

    [Fact]
    public async Task ClassicRequests_GetKafkasErrors()
    {
        Assert.Equal(KafkaError.InvalidGroupId, (await JoinAsync(Join with { Group = "a\nb" })).Error);
        Assert.Equal(KafkaError.InvalidSessionTimeout, (await JoinAsync(Join with { SessionMs = 1 })).Error);
        Assert.Equal(KafkaError.InconsistentGroupProtocol, (await JoinAsync(Join with { Protocols = [] })).Error);
        var issued = await JoinAsync(Join);
        Assert.Equal(KafkaError.MemberIdRequired, issued.Error);
        var joined = await JoinAsync(Join with { MemberId = issued.MemberId });
        Assert.Equal(KafkaError.InconsistentGroupProtocol, (await SyncAsync(joined with { Protocol = "other" })).Error);
        Assert.Equal(KafkaError.IllegalGeneration, (await SyncAsync(joined with { Generation = 0 })).Error);
        Assert.Equal([7], (await SyncAsync(joined)).Assignment);

        Assert.Equal(KafkaError.GroupIdNotFound, (await BeatAsync(Beat)).Error);
        Assert.Equal([KafkaError.UnknownMemberId], await CommitAsync(new CommitPartition(0, 1, -1, 0, null)));
        Assert.Equal(KafkaError.GroupSubscribedToTopic, (await DeleteOffsetAsync()).Topics[0].Partitions[0].Error);
        Assert.Equal(KafkaError.NonEmptyGroup, await DeleteAsync());
    }

    [Fact]
    public async Task StaticLeader_ThatRestarts_DoesNotAssignAndCanBeRemovedByInstance()
    {
        var join = Join with { InstanceId = "i" };
        var first = await JoinAsync(join);
        await SyncAsync(first);
        Assert.True((await JoinAsync(join)).SkipAssignment);
        var old = await _client.AskAsync<JoinGroupResponse>(join, 5);
        Assert.Equal((first.Generation, false), (old.Generation, old.Leader == old.MemberId));

        var left = await _client.AskAsync<LeaveGroupResponse>(new LeaveGroupRequest(_name, "", [new(first.MemberId, "i", null), new("", "x", null), new("", "i", null)]));
        Assert.Equal([KafkaError.FencedInstanceId, KafkaError.UnknownMemberId, KafkaError.None], left.Members.Select(one => one.Error));
        Assert.Equal((KafkaError.None, KafkaError.GroupIdNotFound), (await DeleteAsync(), await DeleteAsync()));
        Assert.Equal("Dead", (await _client.AskAsync<DescribeGroupsResponse>(new DescribeGroupsRequest([_name], false))).Groups[0].State);
    }

    [Fact]
    public async Task Offsets_KeepMetadataAndFailPerPartition()
    {
        Assert.Equal(KafkaError.GroupIdNotFound, (await DeleteOffsetAsync()).Error);
        Assert.Equal(
            [KafkaError.OffsetMetadataTooLarge, KafkaError.None, KafkaError.UnknownTopicOrPartition],
            await CommitAsync(new(1, 5, -1, 0, new('x', 4097)), new(0, 5, 3, 0, "note"), new(2, 5, -1, 0, null)));
        Assert.Equal([new(0, 5, 3, "note", KafkaError.None)], await FetchAsync(null));

        await DeleteOffsetAsync();
        await CommitAsync(new(1, 5, -1, 0, null), new(1, -2, -1, 0, null));
        Assert.Equal([-1, -1], (await FetchAsync([new(_name, [0, 1])])).Select(one => one.Offset));
    }

    [Fact]
    public async Task ConsumerHeartbeats_GetKafkasErrors_AndARegexFollowsNewTopics()
    {
        Assert.Equal(KafkaError.InvalidRequest, (await BeatAsync(Beat with { Topics = null })).Error);
        Assert.Equal(KafkaError.UnsupportedAssignor, (await BeatAsync(Beat with { Assignor = "sticky" })).Error);
        Assert.Equal(KafkaError.InvalidRegularExpression, (await BeatAsync(Beat with { Regex = "a)(b" })).Error);
        Assert.Equal(KafkaError.UnknownMemberId, (await BeatAsync(Beat with { MemberEpoch = 1 })).Error);
        var joined = await BeatAsync(Beat with { InstanceId = "i", Regex = $"{_name}-[0-9]" });
        Assert.Equal(KafkaError.UnreleasedInstanceId, (await BeatAsync(Beat with { MemberId = "b", InstanceId = "i" })).Error);

        await cluster.Native.Admin.CreateTopicAsync($"{_name}-1", 1, cancellationToken: Cancelled);
        await UntilAsync(async () => (await BeatAsync(new(_name, "a", joined.MemberEpoch, null, null, -1, null, null, null, null))).Assignment!.Topics.Length == 2);
        var described = (await _client.AskAsync<DescribeGroupsResponse>(new DescribeGroupsRequest([_name], false))).Groups[0].Members.Single();
        Assert.Equal([_name, $"{_name}-1"], ConsumerProtocol.ReadAssignment(described.Assignment).Topics.Select(one => one.Topic));
    }

    [Fact]
    public void ConsumerProtocol_WithMutatedBytes_KeepsThemAndNamesOnlyValidTopics()
    {
        var random = new Random(1);
        for (var i = 0; i < 2_000; i++)
        {
            var bytes = ConsumerProtocol.Write([new(default, "orders", [0, 1])]);
            bytes[random.Next(bytes.Length)] = (byte)random.Next();
            var assignment = ConsumerProtocol.ReadAssignment(bytes);
            Assert.Equal(bytes, assignment.Bytes);
            Assert.True(assignment.Topics.Select(one => one.Topic).Concat(ConsumerProtocol.ReadSubscription(bytes).Topics).All(Protocol.TopicName.IsValid));
        }
    }

    private Task<JoinGroupResponse> JoinAsync(JoinGroupRequest request) => _client.AskAsync<JoinGroupResponse>(request);

    private Task<ConsumerGroupHeartbeatResponse> BeatAsync(ConsumerGroupHeartbeatRequest request) => _client.AskAsync<ConsumerGroupHeartbeatResponse>(request);

    private Task<SyncGroupResponse> SyncAsync(JoinGroupResponse joined) => _client.AskAsync<SyncGroupResponse>(
        new SyncGroupRequest(_name, joined.Generation, joined.MemberId, null, joined.ProtocolType, joined.Protocol, [new(joined.MemberId, [7])]));

    private async Task<IEnumerable<KafkaError>> CommitAsync(params CommitPartition[] partitions) =>
        (await _client.AskAsync<OffsetCommitResponse>(new OffsetCommitRequest(_name, -1, "", null, 0, [new(_name, partitions)])))
            .Topics[0].Partitions.Select(one => one.Error);

    private async Task<StoredOffset[]> FetchAsync(NamedPartitions[]? topics) =>
        (await _client.AskAsync<OffsetFetchResponse>(new OffsetFetchRequest(_name, topics, [], false), 7)).Topics.Single().Partitions;

    private Task<OffsetDeleteResponse> DeleteOffsetAsync() => _client.AskAsync<OffsetDeleteResponse>(new OffsetDeleteRequest(_name, [new(_name, [0])]));

    private async Task<KafkaError> DeleteAsync() => (await _client.AskAsync<DeleteGroupsResponse>(new DeleteGroupsRequest([_name]))).Groups[0].Error;
}
