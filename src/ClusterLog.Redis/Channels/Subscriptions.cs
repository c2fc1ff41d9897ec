using ClusterLog.Client.Channels;
using ClusterLog.Protocol.Channels;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Channels;

/// <summary>A connection's channels and patterns, and the loop that pushes their messages.</summary>
internal sealed class Subscriptions(RedisSession session) : IConnectionState
{
    /// <summary>Beyond this, messages stay in the brokers, whose limit on backlogs ends a slow client.</summary>
    private const int UnsentBytesMax = 128 << 10;

    // Orders pushes and confirmations, so that a channel's messages come only between its two confirmations.
    private readonly Lock _gate = new();
    private readonly HashSet<ChannelKey> _keys = [];
    private ChannelSubscriber? _subscriber;
    private Task _pushing = Task.CompletedTask;
    private volatile Task _subscribing = Task.CompletedTask;

    public async ValueTask SubscribeAsync(string command, ChannelKey[] keys)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _subscribing = done.Task;
        try
        {
            var isFirst = _subscriber is null;
            _subscriber ??= session.Lease.Client.Channels.OpenSubscriber();
            await _subscriber.SubscribeAsync(keys, session.Abandoned);
            lock (_gate)
            {
                Array.ForEach(keys, key => Confirm(command, key.Kind, key, _keys.Add(key) ? 1 : 0));
                session.EndReply();
            }

            _pushing = isFirst ? RunAsync(_subscriber) : _pushing;
        }
        finally
        {
            done.SetResult();
            await (_keys.Count == 0 ? DisposeAsync() : default);
        }
    }

    /// <param name="keys">Empty for all of the kind.</param>
    public async ValueTask UnsubscribeAsync(string command, ChannelKind kind, ChannelKey[] keys)
    {
        keys = keys.Length > 0 ? keys : [.. _keys.Where(key => key.Kind == kind)];
        if (Array.FindAll(keys, _keys.Contains) is { Length: > 0 } held)
        {
            await _subscriber!.UnsubscribeAsync(held, session.Abandoned);
        }

        lock (_gate)
        {
            foreach (var key in keys.DefaultIfEmpty())
            {
                Confirm(command, kind, key, key is not null && _keys.Remove(key) ? -1 : 0);
            }

            session.EndReply();
        }

        await (_keys.Count == 0 ? DisposeAsync() : default);
    }

    /// <summary>Stops polling. A later subscription starts again.</summary>
    public async ValueTask DisposeAsync()
    {
        await (_subscriber?.DisposeAsync() ?? default);
        await _pushing;
        _subscriber = null;
    }

    private void Confirm(string command, ChannelKind kind, ChannelKey? key, int change)
    {
        var (channels, patterns, shards) = session.Subscriptions;
        (channels, patterns, shards) = session.Subscriptions = kind switch
        {
            ChannelKind.Channel => (channels + change, patterns, shards),
            ChannelKind.Pattern => (channels, patterns + change, shards),
            _ => (channels, patterns, shards + change),
        };
        var reply = session.Reply.Push(3).Bulk(command);
        (key is null ? reply.Null() : reply.Bulk(key.Name.Span))
            .Integer(kind == ChannelKind.Shard ? shards : channels + patterns);
    }

    private async Task RunAsync(ChannelSubscriber subscriber)
    {
        try
        {
            await ProcessAsync(subscriber, subscriber.Ended);
        }
        catch (Exception) when (subscriber.Ended.IsCancellationRequested)
        {
            // The subscriber has the reason, if it was not disposed.
        }

        // As Redis does with a client that is too slow or has lost a right. Its library then subscribes again.
        if (subscriber.Failure is { } failure)
        {
            session.Close(failure.Message);
        }
    }

    private async Task ProcessAsync(ChannelSubscriber subscriber, CancellationToken cancellationToken)
    {
        while (await subscriber.ReceiveAsync(cancellationToken) is { Count: > 0 } messages)
        {
            // A broker can deliver before the others have confirmed the subscription.
            if (_subscribing is { IsCompleted: false } subscribing && !AreConfirmed(messages))
            {
                await subscribing.WaitAsync(cancellationToken);
            }

            lock (_gate)
            {
                Push(messages);
            }

            await session.Outbox.WaitForRoomAsync(UnsentBytesMax, cancellationToken);
        }
    }

    private bool AreConfirmed(IReadOnlyList<ChannelDelivery> messages)
    {
        lock (_gate)
        {
            return messages.All(message => _keys.Contains(message.Subscription));
        }
    }

    private void Push(IReadOnlyList<ChannelDelivery> messages)
    {
        using var writer = new RespWriter(session.IsResp3);
        foreach (var (key, channel, value) in messages.Where(message => _keys.Contains(message.Subscription)))
        {
            var start = key.Kind switch
            {
                ChannelKind.Channel => writer.Push(3).Bulk("message"u8),
                ChannelKind.Pattern => writer.Push(4).Bulk("pmessage"u8).Bulk(key.Name.Span),
                _ => writer.Push(3).Bulk("smessage"u8),
            };
            start.Bulk(channel.Span).Bulk(value.Span);
        }

        session.Outbox.Push(writer.Written);
    }
}
