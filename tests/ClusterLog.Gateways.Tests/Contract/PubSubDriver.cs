using ClusterLog.Gateways.Tests.PubSub;
using Google.Cloud.PubSub.V1;
using Grpc.Core;

namespace ClusterLog.Gateways.Tests.Contract;

/// <summary>
/// A queue is a topic and a subscription of one name. Pub/Sub has no counts or routes: those are native.
/// </summary>
internal sealed class PubSubDriver(ContractUser user) : IQueueDriver
{
    private const int Attempts = 5;

    private readonly PubSubClients _clients = PubSubClients.Of(user);
    private readonly NativeDriver _native = new(user);

    public bool KeepsReleasedHandles => true;

    public bool ReportsOutdatedAcks => false;

    public async Task CreateAsync(string queue, string? deadLetterQueue = null)
    {
        await _clients.Publisher.CreateTopicAsync(new() { Name = TopicOf(queue) });
        await _clients.Subscriber.CreateSubscriptionAsync(new()
        {
            Name = SubscriptionOf(queue),
            Topic = TopicOf(queue),
            AckDeadlineSeconds = 600,
            DeadLetterPolicy = deadLetterQueue is null ? null : new() { DeadLetterTopic = TopicOf(deadLetterQueue) },
        });
    }

    public Task SendAsync(string queue, string body) =>
        _clients.PublishAsync(TopicOf(queue), PubSubClients.Message(body));

    public async Task<QueueMessage[]> ReceiveAsync(string queue, int messagesMax) =>
    [
        .. (await _clients.PullAsync(SubscriptionOf(queue), messagesMax, user.Token))
            .Select(one => new QueueMessage(queue, one.Message.Data.ToStringUtf8(), one)),
    ];

    public async Task<bool> TryAckAsync(QueueMessage message)
    {
        await _clients.AckAsync(SubscriptionOf(message.Queue), (ReceivedMessage)message.Handle);
        return true;
    }

    public Task ReleaseAsync(QueueMessage message) =>
        _clients.SetDeadlineAsync(SubscriptionOf(message.Queue), 0, (ReceivedMessage)message.Handle);

    public async Task RejectAsync(QueueMessage[] messages)
    {
        await Task.WhenAll(messages.Select(ReleaseAsync));
        for (var left = (Attempts - 1) * messages.Length; left > 0; left--)
        {
            await ReleaseAsync(Assert.Single(await ReceiveAsync(messages[0].Queue, 1)));
        }
    }

    public Task<(long Ready, long? InFlight)> CountAsync(string queue) => _native.CountAsync(queue);

    public Task<long> CountDeadLettersAsync(string queue, string deadLetterQueue) =>
        _native.CountDeadLettersAsync(queue, deadLetterQueue);

    public Task RedriveAsync(string queue, string deadLetterQueue) => throw new NotSupportedException();

    public Task RouteAsync(string source, string queue) => _native.RouteAsync(source, queue);

    public bool IsAccessDenied(Exception error) =>
        error is RpcException { StatusCode: StatusCode.PermissionDenied } || _native.IsAccessDenied(error);

    public ValueTask DisposeAsync()
    {
        _clients.Dispose();
        return _native.DisposeAsync();
    }

    private static string TopicOf(string queue) => $"projects/default/topics/{queue}";

    private static string SubscriptionOf(string queue) => $"projects/default/subscriptions/{queue}";
}
