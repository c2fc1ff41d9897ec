using System.Text;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Tests.Connections;
using ClusterLog.Kafka.Tests.Shares;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Kafka.Tests.Groups;

/// <summary>Each user has rights on one topic, which has its name, and Read on one group.</summary>
public sealed class ShareGroupAccessTests(SecureBroker cluster) : IClassFixture<SecureBroker>
{
    private MetadataSnapshot Metadata => cluster.Hosts[0].Metadata.Snapshot;

    [Fact]
    public async Task Consumer_WithOnlyReadOnGroupAndTopic_GetsRecordsAndDeadLetters()
    {
        var (user, topic) = (await cluster.CreateUserAsync(), await cluster.CreateTopicAsync());
        await GrantReadAsync(user, AclResourceType.Topic, topic);
        using var group = await OpenAsync(user, NewName());
        await group.UntilAssignedAsync(1, topic);
        using var producer = cluster.Producer(cluster.Login("admin"));
        await producer.ProduceAsync(topic, new() { Value = "bad" }, Cancelled);
        string[] settings = [.. cluster.Login(user), $"group.id={group.Name}", "share.acknowledgement.mode=explicit"];
        using var consumer = new ShareConsumer(cluster.Config(settings), topic);

        ShareRecord[] records = [];
        await UntilAsync(() => (records = consumer.Poll(TimeSpan.FromSeconds(1))).Length > 0);
        consumer.Acknowledge(records.Single(), ShareVerdict.Reject);

        Assert.Equal(Confluent.Kafka.ErrorCode.NoError, consumer.Commit(Patience).Values.Single());
        await UntilAsync(async () => (await cluster.ReadNativeAsync($"{group.Name}.dead")).Length == 1);
    }

    [Fact]
    public async Task Consumer_DeniedTheDeadLetterTopic_GetsRecordsAndParksTheDeadOnes()
    {
        var (user, topic) = (await cluster.CreateUserAsync(), await cluster.CreateTopicAsync());
        var admin = cluster.Native.Admin;
        await GrantReadAsync(user, AclResourceType.Topic, topic);
        using var group = await OpenAsync(user, NewName());
        AclEntry deny = new($"User:{user}", AclResourceType.Topic, $"{group.Name}.dead", AclOperation.All);
        await admin.Security.AddAclsAsync([deny with { IsDeny = true }], Cancelled);
        await group.UntilAssignedAsync(1, topic);
        using var producer = cluster.Producer(cluster.Login("admin"));
        await producer.ProduceAsync(topic, new() { Value = "bad" }, Cancelled);
        string[] settings = [.. cluster.Login(user), $"group.id={group.Name}", "share.acknowledgement.mode=explicit"];
        using var consumer = new ShareConsumer(cluster.Config(settings), topic);

        ShareRecord[] records = [];
        await UntilAsync(() => (records = consumer.Poll(TimeSpan.FromSeconds(1))).Length > 0);
        consumer.Acknowledge(records.Single(), ShareVerdict.Reject);

        Assert.Equal(Confluent.Kafka.ErrorCode.NoError, consumer.Commit(Patience).Values.Single());
        await admin.AlterSubscriptionAsync(group.Name, new Dictionary<string, string> { ["lease"] = "1m" }, Cancelled);
        var parked = await admin.DescribeSubscriptionAsync(group.Name, Cancelled);
        Assert.Contains("is denied", parked.DeadLetterProblem, StringComparison.Ordinal);
        Assert.DoesNotContain($"{group.Name}.dead", Metadata.Topics.Keys);

        var letters = await cluster.CreateTopicAsync();
        var change = new Dictionary<string, string> { ["dead.letter.topic"] = letters };
        await admin.AlterSubscriptionAsync(group.Name, change, Cancelled);
        await UntilAsync(async () => (await cluster.ReadNativeAsync(letters)).Length == 1);
    }

    [Fact]
    public async Task DeadLetterTopic_IsCreatedAndReused_ButNeverAnotherUsersTopic()
    {
        var user = await cluster.CreateUserAsync();
        using var group = await OpenAsync(user, NewName());
        await cluster.Native.Admin.CreateTopicAsync($"{group.Name}.dead", 1, cancellationToken: Cancelled);

        for (var life = 0; life < 2; life++)
        {
            await group.UntilAssignedAsync(1, user);
            var subscription = Metadata.Topics[user].Subscriptions.Single();
            Assert.Equal($"{group.Name}.{user}.dead", subscription.Settings.DeadLetterTopic);
            await group.LeaveAsync();
            await cluster.Native.Admin.DeleteGroupAsync(group.Name, Cancelled);
            Assert.Empty(Metadata.Topics[user].Subscriptions);
        }
    }

    [Fact]
    public async Task NativeSubscription_NeedsItsOwnRights_AndCannotClaimAGroup()
    {
        var user = await cluster.CreateUserAsync();
        using var group = await OpenAsync(user, NewName());
        await cluster.Native.Admin.CreateSubscriptionAsync(group.Name, user, cancellationToken: Cancelled);

        Assert.Equal(KafkaError.TopicAuthorizationFailed, (await group.BeatAsync([user])).Error);
        await GrantReadAsync(user, AclResourceType.Subscription, group.Name);
        await group.UntilAssignedAsync(1, user);
        await group.LeaveAsync();
        var altered = await group.AlterAsync(user, new SharePartitionStart(0, 0));
        Assert.Equal(KafkaError.TopicAuthorizationFailed, altered.Topics[0].Partitions[0].Error);
        var claim = new Dictionary<string, string> { ["share.group"] = group.Name };
        var refusal = await Assert.ThrowsAnyAsync<ClusterLogException>(
            () => cluster.Native.Admin.AlterSubscriptionAsync(group.Name, claim, Cancelled));
        Assert.Equal(ErrorCode.InvalidArgument, refusal.Code);
    }

    [Fact]
    public async Task TenantAtItsLimit_GetsTheReason_AndNothingIsLeftBehind()
    {
        var user = await cluster.CreateUserAsync();
        using var group = await OpenAsync(user, "full.g");
        await cluster.Native.Admin.Tenants.CreateAsync("full", new() { Partitions = 1 }, cancellationToken: Cancelled);
        await cluster.Native.Admin.CreateTopicAsync("full.t", 1, cancellationToken: Cancelled);

        var refused = await group.BeatAsync([user]);

        Assert.Contains("Tenant 'full' uses 1 of its 1 partitions", refused.Message, StringComparison.Ordinal);
        Assert.Empty(Metadata.Topics[user].Subscriptions);
        Assert.DoesNotContain("full.g.dead", Metadata.Topics.Keys);
    }

    private Task GrantReadAsync(string user, AclResourceType type, string name) =>
        cluster.Native.Admin.Security.AddAclsAsync([new($"User:{user}", type, name, AclOperation.Read)], Cancelled);

    private async Task<RawShareGroup> OpenAsync(string user, string group)
    {
        await cluster.Hosts[0].WaitForFeatureLevelAsync(FeatureLevel.KafkaTools, Cancelled);
        await GrantReadAsync(user, AclResourceType.Group, group);
        var client = cluster.Connect();
        var scram = new ScramClient(user, new(ScramMechanism.Sha256, SecureBroker.Password), "a-nonce-for-tests");
        await client.AskAsync<SaslHandshakeResponse>(new SaslHandshakeRequest("SCRAM-SHA-256"));
        scram.Verify(await StepAsync(scram.Prove(await StepAsync(scram.First))));
        await RawShareGroup.FindCoordinatorAsync(client, group);
        return new(client, group);

        async Task<string> StepAsync(string message)
        {
            var request = new SaslAuthenticateRequest(Encoding.UTF8.GetBytes(message));
            return Encoding.UTF8.GetString((await client.AskAsync<SaslAuthenticateResponse>(request)).Token);
        }
    }
}
