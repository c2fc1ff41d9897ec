using System.Text;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Tests.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Kafka.Tests.Groups;

public sealed class GroupAccessTests(SecureBroker cluster) : IClassFixture<SecureBroker>
{
    [Fact]
    public async Task EveryGroupApi_WithoutRightsOnTheGroup_IsDenied()
    {
        var user = await cluster.CreateUserAsync();
        using var client = await LoginAsync(user);
        var join = new JoinGroupRequest("g", 60_000, 60_000, "", null, "consumer", [new("range", [])], null);
        KafkaError[] errors =
        [
            (await client.AskAsync<FindCoordinatorResponse>(new FindCoordinatorRequest("g", 0, []), 0)).Error,
            (await client.AskAsync<JoinGroupResponse>(join)).Error,
            (await client.AskAsync<JoinGroupResponse>(join, 0)).Error,
            (await client.AskAsync<SyncGroupResponse>(new SyncGroupRequest("g", 1, "m", null, null, null, []))).Error,
            (await client.AskAsync<HeartbeatResponse>(new HeartbeatRequest("g", 1, "m", null))).Error,
            (await client.AskAsync<LeaveGroupResponse>(new LeaveGroupRequest("g", "m", []), 0)).Error,
            (await BeatAsync(client, "g", [user], null)).Error,
            .. await CommitAsync(client, "g", user),
            (await client.AskAsync<OffsetFetchResponse>(new OffsetFetchRequest("g", [new(user, [0])], [], false), 1)).Topics[0].Partitions[0].Error,
            (await client.AskAsync<OffsetDeleteResponse>(new OffsetDeleteRequest("g", []))).Error,
            (await client.AskAsync<DescribeGroupsResponse>(new DescribeGroupsRequest(["g"], true))).Groups[0].Error,
            (await client.AskAsync<ConsumerGroupDescribeResponse>(new ConsumerGroupDescribeRequest(["g"], true))).Groups[0].Error,
            (await client.AskAsync<DeleteGroupsResponse>(new DeleteGroupsRequest(["g"]))).Groups[0].Error,
        ];

        Assert.All(errors, error => Assert.Equal(KafkaError.GroupAuthorizationFailed, error));
    }

    [Fact]
    public async Task RightsOnAGroup_GiveNoneOnOtherTopics_AndOutsideCommitsAreAudited()
    {
        var (user, other) = (await cluster.CreateUserAsync(), await cluster.CreateTopicAsync());
        await cluster.Native.Admin.Security.AddAclsAsync([new($"User:{user}", AclResourceType.Group, user, AclOperation.Read)], Cancelled);
        using var client = await LoginAsync(user);
        using var admin = await LoginAsync("admin");
        await UntilAsync(async () => (await admin.AskAsync<FindCoordinatorResponse>(new FindCoordinatorRequest("", 0, [user, other]))).Coordinators.All(one => one.NodeId == 1));
        Assert.Equal([KafkaError.None, KafkaError.None], (await CommitAsync(admin, user, other)).Concat(await CommitAsync(admin, other, other)));

        Assert.Equal([KafkaError.TopicAuthorizationFailed, KafkaError.None], await CommitAsync(client, user, other, user));
        Assert.Equal(user, (await client.AskAsync<OffsetFetchResponse>(new OffsetFetchRequest(user, null, [], false), 7)).Topics.Single().Name);
        Assert.Equal(
            new(0, -1, -1, "", KafkaError.TopicAuthorizationFailed),
            (await client.AskAsync<OffsetFetchResponse>(new OffsetFetchRequest(user, [new(other, [0])], [], false), 7)).Topics[0].Partitions[0]);
        Assert.Equal(user, (await client.AskAsync<ListGroupsResponse>(new ListGroupsRequest([], []))).Groups.Single().Group);
        Assert.Equal(KafkaError.TopicAuthorizationFailed, (await BeatAsync(client, user, [other], null)).Error);
        await BeatAsync(client, user, [], ".*");
        Assert.Equal([user], (await cluster.Native.Admin.DescribeGroupAsync(user, Cancelled)).Members.Single().Topics);

        await UntilAsync(() => cluster.Hosts[0].Metadata.Snapshot.Topics.ContainsKey(InternalTopics.Audit));
        await UntilAsync(async () => (await cluster.ReadNativeAsync(InternalTopics.Audit))
            .Any(record => Encoding.UTF8.GetString(record.Value!.Value.Span)
                .Contains($"set the offsets of {user}/0 to 5", StringComparison.Ordinal)));
    }

    private static Task<ConsumerGroupHeartbeatResponse> BeatAsync(RawClient client, string group, string[] topics, string? regex) =>
        client.AskAsync<ConsumerGroupHeartbeatResponse>(new ConsumerGroupHeartbeatRequest(group, "m", 0, null, null, 60_000, topics, regex, null, []));

    private static async Task<IEnumerable<KafkaError>> CommitAsync(RawClient client, string group, params string[] topics) =>
        (await client.AskAsync<OffsetCommitResponse>(new OffsetCommitRequest(
            group, -1, "", null, 0, [.. topics.Select(topic => new CommitTopic(topic, [new(0, 5, -1, 0, null)]))]))).Topics.Select(one => one.Partitions[0].Error);

    private async Task<RawClient> LoginAsync(string user)
    {
        var client = cluster.Connect();
        var scram = new ScramClient(user, new(ScramMechanism.Sha256, SecureBroker.Password), "a-nonce-for-tests");
        await client.AskAsync<SaslHandshakeResponse>(new SaslHandshakeRequest("SCRAM-SHA-256"));
        scram.Verify(await StepAsync(scram.Prove(await StepAsync(scram.First))));
        return client;

        async Task<string> StepAsync(string message) =>
            Encoding.UTF8.GetString((await client.AskAsync<SaslAuthenticateResponse>(new SaslAuthenticateRequest(Encoding.UTF8.GetBytes(message)))).Token);
    }
}
