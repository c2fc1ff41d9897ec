using System.Collections.Concurrent;
using Google.Cloud.PubSub.V1;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace ClusterLog.Chaos.Workloads.Gateways;

/// <summary>
/// Google's gRPC clients on an ordered subscription. A subscriber streams from one broker and acknowledges at the next.
/// After it refuses a message, it acknowledges the rest of that key without accepting them, so they must come again.
/// </summary>
internal sealed class PubSubQueueClient(GatewayTargets targets, string name) : IQueueClient
{
    private const int KeysPerSender = 8;

    private readonly ConcurrentDictionary<string, ConcurrentQueue<string>> _confirmedByKey = new();
    private readonly ConcurrentDictionary<string, long> _firstDelivery = new();
    private readonly Metadata _login =
        targets.Trust is null ? [] : [new("authorization", $"Bearer {targets.Key.Id}:{targets.Key.Secret}")];

    private long _deliveries;

    public string Protocol => "Pub/Sub";

    public IEnumerable<string> Misordered =>
        from confirmed in _confirmedByKey.Values
        let delivered = confirmed.Where(_firstDelivery.ContainsKey).ToList()
        from pair in delivered.Zip(delivered.Skip(1))
        where _firstDelivery[pair.Second] < _firstDelivery[pair.First]
        select pair.Second;

    private string Topic => $"projects/default/topics/{name}";

    private string Subscription => $"projects/default/subscriptions/{name}";

    public static IWorkload Start(RunContext run, GatewayTargets targets)
    {
        var client = new PubSubQueueClient(targets, $"{run.Name}.pubsub");
        var work = new GatewayWork(run, client, targets.Brokers.Count);
        return new AdminWork(run, client.Protocol, (_, finishing, token) => work.RunAsync(finishing, token));
    }

    public async Task DeclareAsync(int broker, CancellationToken cancellationToken)
    {
        using var channel = Connect(broker);
        var options = new CallOptions(_login, cancellationToken: cancellationToken);
        await CreateAsync(new Publisher.PublisherClient(channel).CreateTopicAsync(new() { Name = Topic }, options));
        await CreateAsync(new Subscriber.SubscriberClient(channel).CreateSubscriptionAsync(
            new() { Name = Subscription, Topic = Topic, EnableMessageOrdering = true }, options));

        static async Task CreateAsync<T>(AsyncUnaryCall<T> call)
        {
            try
            {
                await call;
            }
            catch (RpcException error) when (error.StatusCode == StatusCode.AlreadyExists)
            {
                // An earlier attempt has created it.
            }
        }
    }

    public async Task SendAsync(
        int broker, IAsyncEnumerable<string[]> batches, Action<string> confirmed, CancellationToken cancellationToken)
    {
        using var channel = Connect(broker);
        var (publisher, sender, turn) = (new Publisher.PublisherClient(channel), Guid.NewGuid(), 0);
        await foreach (var batch in batches)
        {
            var key = $"{sender}-{turn++ % KeysPerSender}";
            var messages = batch.Select(
                body => new PubsubMessage { Data = ByteString.CopyFromUtf8(body), OrderingKey = key });
            await publisher.PublishAsync(
                new() { Topic = Topic, Messages = { messages } }, _login, cancellationToken: cancellationToken);
            Array.ForEach(batch, _confirmedByKey.GetOrAdd(key, static _ => []).Enqueue);
            Array.ForEach(batch, confirmed);
        }
    }

    public async Task ReceiveAsync(int broker, Func<string, bool> accept, CancellationToken cancellationToken)
    {
        using var channel = Connect(broker);
        using var other = Connect((broker + 1) % targets.Brokers.Count);
        var (settler, options) =
            (new Subscriber.SubscriberClient(other), new CallOptions(_login, null, cancellationToken));
        using var stream = new Subscriber.SubscriberClient(channel).StreamingPull(options);
        await stream.RequestStream.WriteAsync(
            new() { Subscription = Subscription, StreamAckDeadlineSeconds = 10, MaxOutstandingMessages = 500 },
            cancellationToken);
        await foreach (var response in stream.ResponseStream.ReadAllAsync(cancellationToken))
        {
            var (acks, nacks) = Handle(response.ReceivedMessages, accept);
            if (acks.Count > 0)
            {
                await settler.AcknowledgeAsync(new() { Subscription = Subscription, AckIds = { acks } }, options);
            }

            if (nacks.Count > 0)
            {
                await settler.ModifyAckDeadlineAsync(
                    new() { Subscription = Subscription, AckIds = { nacks } }, options);
            }
        }

        throw new EndOfStreamException("The broker has ended the stream.");
    }

    private (List<string> Acks, List<string> Nacks) Handle(
        IEnumerable<ReceivedMessage> messages, Func<string, bool> accept)
    {
        var (acks, nacks, refusedKeys) = (new List<string>(), new List<string>(), new HashSet<string>());
        foreach (var received in messages)
        {
            var (body, key) = (received.Message.Data.ToStringUtf8(), received.Message.OrderingKey);
            _firstDelivery.TryAdd(body, Interlocked.Increment(ref _deliveries));
            var isRefused = !refusedKeys.Contains(key) && !accept(body) && refusedKeys.Add(key);
            (isRefused ? nacks : acks).Add(received.AckId);
        }

        return (acks, nacks);
    }

    private GrpcChannel Connect(int broker) => GrpcChannel.ForAddress(
        $"{(targets.Trust is null ? "http" : "https")}://{targets.Brokers[broker].PubSub}",
        new()
        {
            HttpHandler = new SocketsHttpHandler { UseProxy = false, SslOptions = targets.Trust ?? new() },
            DisposeHttpClient = true,
        });
}
