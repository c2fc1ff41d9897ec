using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Contract;
using Google.Cloud.PubSub.V1;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;

namespace ClusterLog.Gateways.Tests.PubSub;

/// <summary>Google's gRPC clients, connected to one broker with a bearer token. They do not retry.</summary>
internal sealed class PubSubClients : IDisposable
{
    private readonly GrpcChannel _channel;

    public PubSubClients(GatewayCluster cluster, int broker, HttpClient http, string? authorization)
    {
        Address = $"https://{cluster.Brokers[broker - 1].Options.PubSub.Listen}";
        _channel = GrpcChannel.ForAddress(Address, new() { HttpClient = http, MaxReceiveMessageSize = null });
        Invoker = _channel.Intercept(headers =>
            authorization is null ? headers : [.. headers, new("authorization", authorization)]);
        (Http, Publisher, Subscriber) = (http, new(Invoker), new(Invoker));
    }

    public string Address { get; }

    public HttpClient Http { get; }

    public CallInvoker Invoker { get; }

    public Publisher.PublisherClient Publisher { get; }

    public Subscriber.SubscriberClient Subscriber { get; }

    public static PubSubClients Of(ContractUser user, int broker = 3) =>
        new(user.Cluster, broker, user.CreateHttpClient(), $"Bearer {user.Name}:{user.Credentials.Password}");

    public static PubsubMessage Message(string data, string key = "") =>
        new() { Data = ByteString.CopyFromUtf8(data), OrderingKey = key };

    public async Task<IList<string>> PublishAsync(string topic, params PubsubMessage[] messages) =>
        (await Publisher.PublishAsync(new() { Topic = topic, Messages = { messages } })).MessageIds;

    /// <summary>Waits for at least one message.</summary>
    public async Task<IList<ReceivedMessage>> PullAsync(string subscription, int max, CancellationToken token)
    {
        var request = new PullRequest { Subscription = subscription, MaxMessages = max };
        var messages = (await Subscriber.PullAsync(request, cancellationToken: token)).ReceivedMessages;
        return messages.Count > 0 ? messages : await PullAsync(subscription, max, token);
    }

    public async Task AckAsync(string subscription, params IEnumerable<ReceivedMessage> messages) =>
        await Subscriber.AcknowledgeAsync(
            new() { Subscription = subscription, AckIds = { messages.Select(static one => one.AckId) } });

    /// <summary>A deadline of 0 is a nack.</summary>
    public async Task SetDeadlineAsync(
        string subscription, int seconds, params IEnumerable<ReceivedMessage> messages) =>
        await Subscriber.ModifyAckDeadlineAsync(new()
        {
            Subscription = subscription,
            AckDeadlineSeconds = seconds,
            AckIds = { messages.Select(static one => one.AckId) },
        });

    public void Dispose()
    {
        _channel.Dispose();
        Http.Dispose();
    }
}
