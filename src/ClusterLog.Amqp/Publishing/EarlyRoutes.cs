using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;

namespace ClusterLog.Amqp.Publishing;

/// <summary>
/// The messages that a channel has written while the metadata sync of their socket read is still running, so that the
/// two round trips overlap. They are confirmed only after <see cref="VerifyAsync"/>. For the reader only.
/// </summary>
/// <remarks>
/// They all went to the same queues. A queue that they turn out to have missed has therefore got no later message of
/// the channel, and gets them in order.
/// </remarks>
internal sealed class EarlyRoutes(ConnectionState connection, int channel, VirtualHost host, QueueWriter writer)
{
    private readonly List<Queue> _queues = [];

    // The bodies may lie in the input buffer, which the reader keeps until it has verified them.
    private List<(Message Message, PendingPublish Pending)>? _messages;
    private long _version;

    public int Channel => channel;

    /// <summary>Null if the message has to wait for the sync. Otherwise <see cref="Add"/> follows.</summary>
    public List<Queue>? TryRoute(Publication publication, Router router)
    {
        if (publication.Large is not null || publication.Message.Exchange.Length == 0)
        {
            return null;
        }

        var sync = connection.MetadataSync ??= host.Broker.TrySyncAsync();
        var isFirst = _messages is null;

        // A copy cannot be taken back, so a broker that may have missed an unbind waits for the sync.
        if (sync.IsCompleted || (isFirst && !connection.MayRouteEarly()))
        {
            return null;
        }

        var version = host.Broker.Version;
        if (router.RouteEarly(publication.Message, writer.Access) is not { } queues)
        {
            return null;
        }

        if (!isFirst)
        {
            return queues.SequenceEqual(_queues) ? queues : null;
        }

        _version = version;
        _queues.Clear();
        _queues.AddRange(queues);
        return queues;
    }

    public void Add(Message message, PendingPublish pending)
    {
        _messages ??= [];
        _messages.Add((message, pending));
        connection.Unverified = this;
    }

    /// <summary>Waits for the sync, and writes the copies that newer bindings call for. A failure nacks.</summary>
    public async ValueTask VerifyAsync()
    {
        var messages = _messages!;
        _messages = null;
        connection.Unverified = null;

        var sync = connection.MetadataSync!.WaitAsync(connection.Closing);
        await ((Task)sync).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var isCurrent = sync.IsCompletedSuccessfully && await sync;

        // The publisher's router may hold the route of the next message.
        var router = isCurrent && host.Broker.Version != _version ? new Router(host) : null;
        foreach (var (message, pending) in messages)
        {
            var error = isCurrent ? null : Router.UnknownRoute();
            if (router is not null && !await TryWriteMissedAsync(router, message, pending))
            {
                error = Router.UnknownRoute();
            }

            pending.Owner.EndCopy(pending, error);
        }
    }

    private async Task<bool> TryWriteMissedAsync(Router router, Message message, PendingPublish pending)
    {
        try
        {
            var queues = router.Route(message);
            router.RemoveUnauthorized(message, writer.Access);
            var written = _queues.Select(static queue => queue.Id).ToHashSet();
            var missed = queues.FindAll(queue => !written.Contains(queue.Id));
            pending.Owner.AddCopies(pending, missed.Count);
            await writer.WriteAsync(message, missed, pending.OnDelivery, connection.Closing);
            return true;
        }
        catch (Exception error) when (error is ClusterLogException or AmqpException or OperationCanceledException)
        {
            // The publisher has lost its right, or the connection is closing.
            return false;
        }
    }
}
