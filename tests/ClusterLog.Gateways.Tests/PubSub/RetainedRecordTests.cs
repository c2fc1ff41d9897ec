using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using Settings = System.Collections.Generic.Dictionary<string, string>;

namespace ClusterLog.Gateways.Tests.PubSub;

/// <summary>The core features under the gateway, through the native client.</summary>
public sealed class RetainedRecordTests(SecureCluster secure) : PubSubTest(secure)
{
    private string Orders => Stored("orders");

    [Fact]
    public async Task RetireTopic_KeepsItsAclsAndRecords_AndLeavesPatternsAndProducers()
    {
        await SubscribeAsync();
        await Admin.CreateSubscriptionAsync(Stored("all"), $"{User.Name}.#", null, Token);
        await PublishAsync("a");
        var (reader, who) = ($"r{User.Name}", $"User:r{User.Name}");
        await Admin.Security.CreateUserAsync(reader, "password", [], Token);
        await Admin.Security.AddAclsAsync(
            [
                new(who, AclResourceType.Topic, Orders, AclOperation.Read),
                new(who, AclResourceType.Subscription, Stored("work"), AclOperation.Read),
            ],
            Token);

        await Admin.RetireTopicAsync(Orders, Token);

        await Cluster.SyncAsync();
        var snapshot = Cluster.Brokers[0].Metadata.Snapshot;
        var retired = snapshot.Topics[snapshot.Subscriptions[Stored("work")].Topic];
        Assert.Equal([Stored("work")], retired.Subscriptions.Select(static one => one.Name));
        var codec = Broker.State.Metadata.MetadataSnapshotCodec.Encode(snapshot);
        var decoded = Broker.State.Metadata.MetadataSnapshotCodec.Decode(codec).Topics[retired.Name];
        Assert.Equal((retired.Id, retired.Config, 1), (decoded.Id, decoded.Config, decoded.Subscriptions.Length));
        await using var client = Cluster.Connect(new() { User = reader, Password = "password" });
        await using var worker = client.OpenWorker(Stored("work"));
        Assert.Single(await worker.ReceiveAsync(1, cancellationToken: Token));
        var write = Client.FrontEnds.BatchCalls.ProduceBatchAsync(
            Cluster.Client, (new(retired.Name, 0), retired.Id, 0), [new(retired.Name)], false, static _ => true,
            Token);
        Assert.Equal(ErrorCode.UnknownTopic, (await Assert.ThrowsAsync<ClusterLogException>(() => write)).Code);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RetireTopic_UnderARunningWorker_LetsItSettleAndDrain(bool isCreatedAgain)
    {
        await SubscribeAsync();
        await PublishAsync("acked", "released");
        await using var client = Cluster.Connect(User.Credentials);
        await using var worker = client.OpenWorker(Stored("work"));
        var held = await worker.ReceiveAsync(2, cancellationToken: Token);
        var next = worker.ReceiveAsync(1, TimeSpan.FromMinutes(1), Token);

        await Publisher.DeleteTopicAsync(new() { Topic = Topic }, Call);
        if (isCreatedAgain)
        {
            await Publisher.CreateTopicAsync(new() { Name = Topic }, Call);
            await PublishAsync("for nobody");
        }

        await Cluster.SyncAsync();
        await worker.AckAsync([held[0]], Token);
        await worker.ReleaseAsync([held[1]], cancellationToken: Token);
        var again = Assert.Single(await next);
        await worker.AckAsync([again], Token);

        Assert.Equal("released"u8.ToArray(), again.Record.Value!.Value.ToArray());
        Assert.Equal(0, await CountAsync());
    }

    [Fact]
    public async Task Snapshot_CannotBeResumed_FeedsAnotherFilter_AndExpires()
    {
        await SubscribeAsync();
        await Clients.PublishAsync(Topic, PubSubClients.Message("a"), new() { Attributes = { ["x"] = "" } });
        var taken = await Admin.Snapshots.CreateAsync(Stored("saved"), Stored("work"), null, Token);
        await SubscribeAsync(new() { Name = Work + "x", Filter = "attributes:x" });

        await Admin.Snapshots.SeekAsync(Stored("workx"), taken.Name, Token);
        Assert.Equal(1, await CountAsync("workx"));
        var holder = taken.Name + "._snapshot";
        await Assert.ThrowsAsync<ClusterLogException>(() => Admin.ResumeSubscriptionAsync(holder, Token));
        Assert.Contains(await Admin.Snapshots.ListAsync(Token), one => one.Name == taken.Name && one.Topic == Orders);

        await Admin.AlterSubscriptionAsync(holder, new Settings { [SubscriptionSetting.SnapshotExpiry] = "1" }, Token);
        await GatewayCluster.UntilAsync(
            () => Task.FromResult(!Cluster.Brokers[0].Metadata.Snapshot.Subscriptions.ContainsKey(holder)));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task AckedRetention_DeletesWhatNobodyNeeds_AndKeepsWhatASubscriptionRetains()
    {
        var unread = $"{Project}/topics/unread";
        await Publisher.CreateTopicAsync(new() { Name = unread }, Call);
        await SubscribeAsync(new() { RetainAckedMessages = true });
        await PublishAsync("a");
        await Clients.AckAsync(Work, await PullAsync(1));
        await Clients.PublishAsync(unread, PubSubClients.Message("a"));
        Settings brief = new() { [TopicSetting.RetentionAcked] = "1ms" };

        await Admin.AlterTopicAsync(Orders, brief, Token);
        await Admin.AlterTopicAsync(Stored("unread"), brief, Token);
        await GatewayCluster.UntilAsync(async () => await StartOfAsync(Stored("unread")) == 1);
        Assert.Equal(0, await StartOfAsync(Orders));

        await Admin.AlterSubscriptionAsync(Stored("work"), brief, Token);
        await GatewayCluster.UntilAsync(async () => await StartOfAsync(Orders) == 1);
    }

    private async Task<long?> StartOfAsync(string topic)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(200), Token);
        return (await Admin.ListOffsetsAsync(topic, StartPosition.Earliest, Token))[0].Offset?.Value;
    }
}
