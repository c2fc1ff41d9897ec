using System.Text;
using ClusterLog.Client.Channels;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Channels;

namespace ClusterLog.Client;

/// <summary>
/// The messages of some channels and patterns, for one reader. It reconnects to brokers by itself, and misses what is
/// published in the meantime. Dispose it to unsubscribe.
/// </summary>
public sealed class ChannelSubscription : IAsyncEnumerable<ChannelMessage>, IAsyncDisposable
{
    private readonly ChannelSubscriber _subscriber;
    private readonly Queue<ChannelDelivery> _received = [];

    internal ChannelSubscription(ChannelSubscriber subscriber) => _subscriber = subscriber;

    /// <summary>Returns messages until the subscription is disposed. A later enumeration continues this one.</summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.SubscriberDropped"/>: it was read too slowly. <see cref="ErrorCode.AccessDenied"/>: a right
    /// was revoked. Both end the subscription.
    /// </exception>
    public async IAsyncEnumerator<ChannelMessage> GetAsyncEnumerator(CancellationToken cancellationToken = default)
    {
        while (_received.Count > 0 || await TryReceiveAsync(cancellationToken).ConfigureAwait(false))
        {
            var (key, channel, value) = _received.Dequeue();
            yield return new(Encoding.UTF8.GetString(channel.Span), value)
            {
                Pattern = key.Kind == ChannelKind.Pattern ? key.ToString() : null,
            };
        }
    }

    /// <summary>Unsubscribes.</summary>
    public ValueTask DisposeAsync() => _subscriber.DisposeAsync();

    private async Task<bool> TryReceiveAsync(CancellationToken cancellationToken)
    {
        foreach (var message in await _subscriber.ReceiveAsync(cancellationToken).ConfigureAwait(false))
        {
            _received.Enqueue(message);
        }

        return _received.Count > 0;
    }
}
