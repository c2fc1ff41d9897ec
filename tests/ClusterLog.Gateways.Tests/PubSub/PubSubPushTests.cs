using System.Text.Json.Nodes;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Push;
using Google.Cloud.PubSub.V1;
using Grpc.Core;

namespace ClusterLog.Gateways.Tests.PubSub;

public sealed class PubSubPushTests(SecureCluster secure) : PubSubTest(secure)
{
    [Fact]
    public async Task Push_WrappedThenUnwrappedThenOff_DeliversInEachForm()
    {
        await using var endpoint = await PushEndpoint.StartAsync();
        var config = new PushConfig { PushEndpoint = endpoint.Url.AbsoluteUri };
        await SubscribeAsync(new() { PushConfig = config });
        var message = new PubsubMessage(PubSubClients.Message("204", "k"))
        {
            Attributes = { ["tenant"] = "7\r\n", ["Authorization"] = "forged", ["not a header"] = "x" },
        };

        message.MessageId = (await Clients.PublishAsync(Topic, message))[0];
        var envelope = JsonNode.Parse((await endpoint.NextAsync()).Body)!;
        var pushed = PubsubMessage.Parser.ParseJson(envelope["message"]!.ToJsonString());
        Assert.Equal(
            (Work, new(message) { PublishTime = pushed.PublishTime }), ((string?)envelope["subscription"], pushed));
        await AssertFailsAsync(StatusCode.FailedPrecondition, PullAsync(1));
        await GatewayCluster.UntilAsync(async () => await CountAsync() == 0);

        await Subscriber.ModifyPushConfigAsync(new() { Subscription = Work, PushConfig = new() }, Call);
        Assert.Empty(
            (await Subscriber.GetSubscriptionAsync(new() { Subscription = Work }, Call)).PushConfig.PushEndpoint);

        config.NoWrapper = new() { WriteMetadata = true };
        await using var second = await PushEndpoint.StartAsync();
        config.PushEndpoint = second.Url.AbsoluteUri;
        await SubscribeAsync(new() { Name = Work + "2", PushConfig = config });
        var id = (await Clients.PublishAsync(Topic, message))[0];
        var (body, headers) = await second.NextAsync();
        Assert.Equal(("204", id, "7%0D%0A"), (body, headers["x-goog-pubsub-message-id"], headers["tenant"]));
        Assert.DoesNotContain("Authorization", headers);
    }

    [Fact]
    public async Task ModifyPushConfig_OnceItHasReturned_NoNewMessageGoesToTheOldEndpoint()
    {
        await using var first = await PushEndpoint.StartAsync();
        await using var second = await PushEndpoint.StartAsync();
        using var elsewhere = PubSubClients.Of(User, broker: 1);
        await SubscribeAsync(new() { PushConfig = new() { PushEndpoint = first.Url.AbsoluteUri } });
        await PublishAsync("for the first");
        await first.NextAsync();
        await GatewayCluster.UntilAsync(async () => await CountAsync() == 0);

        await ModifyAsync(second.Url.AbsoluteUri);
        await PublishAsync("for the second");
        await second.NextAsync();
        await GatewayCluster.UntilAsync(async () => await CountAsync() == 0);
        await ModifyAsync("");
        await PublishAsync("pulled");

        Assert.Equal(["pulled"], TextsOf(await PullAsync(1)));
        Assert.Equal(0, first.UnreadCount);

        async Task ModifyAsync(string url) => await elsewhere.Subscriber.ModifyPushConfigAsync(
            new() { Subscription = Work, PushConfig = new() { PushEndpoint = url } }, Call);
    }

    [Fact]
    public async Task PushEndpoint_IsReportedAsGiven_AndStoredOnlyInThePushTarget()
    {
        await using var endpoint = await PushEndpoint.StartAsync();
        var config = new PushConfig
        {
            PushEndpoint = $"http://{endpoint.Url.Authority}?token=hidden",
            Attributes = { ["x-goog-version"] = "v1beta2" },
            PubsubWrapper = new(),
        };

        Assert.Equal(config, (await SubscribeAsync(new() { PushConfig = config })).PushConfig);
        Assert.Equal(["push"], KindsWithTheUrl());
        await Publisher.DetachSubscriptionAsync(new() { Subscription = Work }, Call);
        await Cluster.SyncAsync();
        Assert.Empty(KindsWithTheUrl());

        IEnumerable<string> KindsWithTheUrl() =>
            from entry in Cluster.Brokers[2].Metadata.Snapshot.Catalog.Entries
            where entry.Key.Resource == Stored("work") && entry.Value.Span.IndexOf("hidden"u8) >= 0
            select entry.Key.Kind;
    }

    [Fact]
    public async Task Push_OutsideTheAllowListOrWithAToken_IsRefusedAndCreatesNothing()
    {
        PushConfig outside = new() { PushEndpoint = "http://127.0.0.2:1/" };
        await AssertFailsAsync(StatusCode.InvalidArgument, SubscribeAsync(new() { PushConfig = outside }));
        outside.OidcToken = new();
        await AssertFailsAsync(StatusCode.Unimplemented, SubscribeAsync(new() { PushConfig = outside }));
        await AssertFailsAsync(StatusCode.NotFound, PullAsync(1));
    }
}
