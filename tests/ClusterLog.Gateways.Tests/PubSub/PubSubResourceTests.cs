using ClusterLog.Gateways.Tests.Clusters;
using Google.Cloud.PubSub.V1;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace ClusterLog.Gateways.Tests.PubSub;

public sealed class PubSubResourceTests(SecureCluster secure) : PubSubTest(secure)
{
    private static readonly Duration Hour = new() { Seconds = 3600 };

    [Fact]
    public async Task Topics_CreatedListedAndUpdated_KeepTheirNamesAndFields()
    {
        var odd = new Topic { Name = $"{Project}/topics/a+b~c%", Labels = { ["team"] = "shop" } };
        await Publisher.CreateTopicAsync(odd, Call);
        await AssertFailsAsync(StatusCode.AlreadyExists, Publisher.CreateTopicAsync(odd, Call));
        await AssertFailsAsync(
            StatusCode.InvalidArgument, Publisher.CreateTopicAsync(new() { Name = $"{Project}/topics/1x" }, Call));
        await AssertFailsAsync(StatusCode.NotFound, Publisher.GetTopicAsync(new() { Topic = Topic + "2" }, Call));

        var first = await Publisher.ListTopicsAsync(new() { Project = Project, PageSize = 1 }, Call);
        var second = await Publisher.ListTopicsAsync(
            new() { Project = Project, PageToken = first.NextPageToken }, Call);
        Assert.Equal([odd.Name, Topic], first.Topics.Concat(second.Topics).Select(static one => one.Name));
        Assert.Equal(("", null), (second.NextPageToken, second.Topics[0].MessageRetentionDuration));
        Assert.Contains(new("a+b~c%", User.Name), (await Admin.Queues.ListNamesAsync(Token)).Values);

        var wanted = new Topic { Name = odd.Name, MessageRetentionDuration = Hour };
        var updated = await Publisher.UpdateTopicAsync(
            new() { Topic = wanted, UpdateMask = FieldMask.FromString("message_retention_duration") }, Call);
        Assert.Equal((Hour, "shop"), (updated.MessageRetentionDuration, updated.Labels["team"]));
    }

    [Fact]
    public async Task Subscription_WithEveryHonouredField_HasNativeSettingsAndShowsNativeChanges()
    {
        var letters = (await Publisher.CreateTopicAsync(new() { Name = $"{Project}/topics/letters" }, Call)).Name;
        var created = await SubscribeAsync(new()
        {
            Labels = { ["team"] = "shop" },
            EnableMessageOrdering = true,
            EnableExactlyOnceDelivery = true,
            Filter = "attributes:x",
            RetainAckedMessages = true,
            MessageRetentionDuration = Hour,
            RetryPolicy = new(),
            DeadLetterPolicy = new() { DeadLetterTopic = letters },
        });

        await Cluster.SyncAsync();
        string[] expected =
        [
            "lease=10m", "failures.max=5", "backoff=10s", "backoff.max=10m", "order=key", "key.redelivery=rest",
            "ttl=1h", "lease.backoff=true",
            "retention.acked=1h", "idle.timeout=31d", "crash.isolation=false", $"dead.letter.topic={Stored("letters")}",
        ];
        var settings = (await Admin.DescribeSubscriptionAsync(Stored("work"), Token)).Settings;
        Assert.Empty(expected.Except(settings.Select(static one => $"{one.Key}={one.Value}")));
        Assert.Equal(("attributes:x", letters), (created.Filter, created.DeadLetterPolicy.DeadLetterTopic));

        await Admin.AlterSubscriptionAsync(Stored("work"), new Dictionary<string, string> { ["lease"] = "42s" }, Token);
        created.AckDeadlineSeconds = 42;
        Assert.Equal(created, await Subscriber.GetSubscriptionAsync(new() { Subscription = Work }, Call));

        var wanted =
            new Subscription { DeadLetterPolicy = new() { MaxDeliveryAttempts = 7 }, ExpirationPolicy = new() };
        (created.DeadLetterPolicy.MaxDeliveryAttempts, created.RetryPolicy, created.ExpirationPolicy) =
            (7, null, new());
        created.Labels.Clear();
        var mask = "dead_letter_policy.max_delivery_attempts,retry_policy,labels,expiration_policy";
        Assert.Equal(created, await UpdateAsync(wanted, mask));
        foreach (var invalid in new[] { "", "filter", "nope", "labels.x" })
        {
            await AssertFailsAsync(StatusCode.InvalidArgument, UpdateAsync(wanted, invalid));
        }
    }

    [Fact]
    public async Task DeleteTopic_WithSubscriptions_LeavesThemTheirMessagesUntilTheyAreDeleted()
    {
        await SubscribeAsync();
        await PublishAsync("held", "waiting");
        var held = await PullAsync(1);

        await Publisher.DeleteTopicAsync(new() { Topic = Topic }, Call);
        await AssertFailsAsync(StatusCode.NotFound, PublishAsync("lost"));
        await Publisher.CreateTopicAsync(new() { Name = Topic }, Call);
        await PublishAsync("for nobody");

        Assert.Equal(
            "_deleted-topic_", (await Subscriber.GetSubscriptionAsync(new() { Subscription = Work }, Call)).Topic);
        Assert.Empty((await Publisher.ListTopicSubscriptionsAsync(new() { Topic = Topic }, Call)).Subscriptions);
        Assert.Single((await Publisher.ListTopicsAsync(new() { Project = Project }, Call)).Topics);
        await Clients.AckAsync(Work, held);
        Assert.Equal(1, await CountAsync());
        Assert.Equal(["waiting"], TextsOf(await PullAsync(1)));

        await Subscriber.DeleteSubscriptionAsync(new() { Subscription = Work }, Call);
        await Cluster.SyncAsync();
        var left = Cluster.Brokers[0].Metadata.Snapshot.Topics.Keys;
        Assert.Equal([Stored("orders")], left.Where(name => name.StartsWith(User.Name, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Detach_Subscription_DropsItsBacklogAndKeepsItsName()
    {
        await SubscribeAsync();
        await Publisher.DetachSubscriptionAsync(new() { Subscription = Work }, Call);

        var listed = await Subscriber.ListSubscriptionsAsync(new() { Project = Project }, Call);
        Assert.True(Assert.Single(listed.Subscriptions).Detached);
        await AssertFailsAsync(StatusCode.FailedPrecondition, PullAsync(1));
        await AssertFailsAsync(StatusCode.AlreadyExists, SubscribeAsync());
        await Subscriber.DeleteSubscriptionAsync(new() { Subscription = Work }, Call);
        await AssertFailsAsync(StatusCode.NotFound, PullAsync(1));
    }

    [Fact]
    public async Task Seek_ToASnapshotOrATime_DeliversExactlyTheirMessages()
    {
        await PublishAsync("before the subscription");
        await SubscribeAsync();
        await PublishAsync("a", "b", "c");
        await Clients.AckAsync(Work, (await PullAsync(2))[1]);
        var snapshot = await Subscriber.CreateSnapshotAsync(new() { Subscription = Work }, Call);
        await PublishAsync("d");

        await Subscriber.SeekAsync(new() { Subscription = Work, Time = new() { Seconds = 32_000_000_000 } }, Call);
        Assert.Equal(0, await CountAsync());
        await Subscriber.SeekAsync(new() { Subscription = Work, Snapshot = snapshot.Name }, Call);
        Assert.Equal(["a", "c", "d"], TextsOf(await PullAsync(3)));
        await Subscriber.SeekAsync(new() { Subscription = Work, Time = new() }, Call);
        Assert.Equal(["a", "b", "c", "d"], TextsOf(await PullAsync(4)));

        Assert.Equal([snapshot], (await Subscriber.ListSnapshotsAsync(new() { Project = Project }, Call)).Snapshots);
        Assert.Equal(
            [Work], (await Publisher.ListTopicSubscriptionsAsync(new() { Topic = Topic }, Call)).Subscriptions);
    }

    [Fact]
    public async Task Calls_WithoutSupportOrLogin_GetGooglesCodes()
    {
        var export = SubscribeAsync(new() { BigqueryConfig = new() { Table = "t" } });
        Assert.Contains("bigquery_config", (await AssertFailsAsync(StatusCode.Unimplemented, export)).Status.Detail);
        var schemas = new SchemaService.SchemaServiceClient(Clients.Invoker);
        await AssertFailsAsync(StatusCode.Unimplemented, schemas.CreateSchemaAsync(new(), Call));
        var iam = new Google.Cloud.Iam.V1.IAMPolicy.IAMPolicyClient(Clients.Invoker);
        await AssertFailsAsync(StatusCode.Unimplemented, iam.GetIamPolicyAsync(new(), Call));

        foreach (var header in new[] { null, $"Bearer {User.Key.Id}:wrong", "Bearer a.b.c", "Digest x" })
        {
            using var stranger = new PubSubClients(Cluster, 3, User.CreateHttpClient(), header);
            await AssertFailsAsync(
                StatusCode.Unauthenticated, stranger.Publisher.GetTopicAsync(new() { Topic = Topic }, Call));
        }

        using var byKey = new PubSubClients(
            Cluster, 1, User.CreateHttpClient(), $"Bearer {User.Key.Id}:{User.Key.Secret}");
        Assert.Equal(Topic, (await byKey.Publisher.GetTopicAsync(new() { Topic = Topic }, Call)).Name);
    }

    [Fact]
    public async Task Ports_ServeOnlyTheirOwnRoutes()
    {
        using var metrics = await SendAsync(HttpMethod.Get, $"{Clients.Address}/metrics");
        using var grpc = await SendAsync(
            HttpMethod.Post, $"https://{Cluster.Brokers[0].HttpEndPoint}/google.pubsub.v1.Publisher/ListTopics");

        Assert.Equal(["12"], metrics.Headers.GetValues("grpc-status"));
        Assert.False(grpc.IsSuccessStatusCode || grpc.Headers.Contains("grpc-status"));

        async Task<HttpResponseMessage> SendAsync(HttpMethod method, string url)
        {
            using var request = new HttpRequestMessage(method, url) { Version = new(2, 0) };
            return await Clients.Http.SendAsync(request, Token);
        }
    }

    private async Task<Subscription> UpdateAsync(Subscription wanted, string mask) =>
        await Subscriber.UpdateSubscriptionAsync(
            new() { Subscription = new(wanted) { Name = Work }, UpdateMask = FieldMask.FromString(mask) });
}
