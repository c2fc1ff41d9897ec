using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Contract;
using ClusterLog.Replication.Foundation.Features;
using Google.Cloud.PubSub.V1;
using Grpc.Core;

namespace ClusterLog.Gateways.Tests.PubSub;

/// <summary>A user of the shared cluster, with a project of its own name that has one topic.</summary>
public abstract class PubSubTest(SecureCluster secure) : IAsyncLifetime
{
    internal ContractUser User { get; private set; } = null!;

    internal PubSubClients Clients { get; private set; } = null!;

    internal GatewayCluster Cluster => secure.Cluster;

    internal Admin Admin => secure.Admin;

    protected Publisher.PublisherClient Publisher => Clients.Publisher;

    protected Subscriber.SubscriberClient Subscriber => Clients.Subscriber;

    protected string Project => $"projects/{User.Name}";

    protected string Topic => $"{Project}/topics/orders";

    protected string Work => $"{Project}/subscriptions/work";

    protected CancellationToken Token => User.Token;

    protected CallOptions Call => new(cancellationToken: Token);

    public async ValueTask InitializeAsync()
    {
        User = await ContractUser.CreateAsync(secure);
        Clients = PubSubClients.Of(User);
        await Cluster.Brokers[2].WaitForFeatureLevelAsync(FeatureLevel.StreamLifecycle, Token);
        await Publisher.CreateTopicAsync(new() { Name = Topic });
    }

    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        Clients.Dispose();
        return User.DisposeAsync();
    }

    protected static string[] TextsOf(IEnumerable<ReceivedMessage> messages) =>
        [.. messages.Select(static one => one.Message.Data.ToStringUtf8())];

    protected static async Task<RpcException> AssertFailsAsync(StatusCode code, Task call)
    {
        var error = await Assert.ThrowsAsync<RpcException>(() => call);
        Assert.True(code == error.StatusCode, $"Expected {code}, got {error.Status}");
        return error;
    }

    protected static Task<RpcException> AssertFailsAsync<T>(StatusCode code, AsyncUnaryCall<T> call) =>
        AssertFailsAsync(code, call.ResponseAsync);

    /// <summary>The stored name of a topic or subscription of the project.</summary>
    protected string Stored(string id) => $"{User.Name}._.{id}";

    /// <summary>
    /// Creates <see cref="Work"/>, unless the subscription has a name. No deadline expires by itself.
    /// </summary>
    protected async Task<Subscription> SubscribeAsync(Subscription? subscription = null)
    {
        var request = new Subscription { Name = Work, Topic = Topic, AckDeadlineSeconds = 600 };
        request.MergeFrom(subscription);
        return await Subscriber.CreateSubscriptionAsync(request);
    }

    protected Task<IList<string>> PublishAsync(params string[] texts) =>
        Clients.PublishAsync(Topic, Array.ConvertAll(texts, static text => PubSubClients.Message(text)));

    protected async Task<ReceivedMessage[]> PullAsync(int count, string? subscription = null)
    {
        var messages = await Clients.PullAsync(subscription ?? Work, count, Token);
        return messages.Count == count
            ? [.. messages]
            : [.. messages, .. await PullAsync(count - messages.Count, subscription)];
    }

    /// <summary>The unacknowledged messages of a subscription, as the native client counts them.</summary>
    protected async Task<long> CountAsync(string id = "work")
    {
        await Cluster.SyncAsync();
        var depth = await Admin.Queues.CountAsync(Stored(id), Token);
        return depth.Ready + depth.InFlight + depth.Retrying;
    }
}
