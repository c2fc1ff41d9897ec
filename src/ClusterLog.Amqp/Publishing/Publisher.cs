using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Amqp.Publishing;

/// <summary>Validates, routes and stores a channel's messages without waiting for their commits. One call at a time.</summary>
internal sealed class Publisher(ConnectionState connection, int channel, VirtualHost host, QueueWriter writer)
{
    private readonly Router _router = new(host);
    private readonly EarlyRoutes _early = new(connection, channel, host, writer);

    public Confirms Confirms { get; } = new(connection, channel, writer);

    /// <summary>Whether the last message matched any queue.</summary>
    public bool WasRouted { get; private set; }

    /// <summary>Also replaces the direct reply-to pseudo-queue with the channel's reply queue.</summary>
    public void Validate(Message message, string? replyQueue)
    {
        var exchange = host.FindExchange(message.Exchange);
        if (message.Exchange.Length > 0)
        {
            host.Mentioned.Add(message.Exchange);
            writer.Access.Authorize(exchange?.Resource ?? host.ResourceOf(message.Exchange));
        }

        if ((exchange ?? throw host.NotFound("exchange", message.Exchange)).Definition.Internal)
        {
            throw new AmqpException(ReplyCode.AccessRefused, $"cannot publish to internal {host.Describe("exchange", message.Exchange)}");
        }

        if (message[Property.UserId].Text is { } user && user != connection.User)
        {
            throw AmqpException.Precondition($"user_id property set to '{user}' but authenticated user was '{connection.User}'");
        }

        if (message[Property.ReplyTo].Text == Queue.ReplyTo)
        {
            message[Property.ReplyTo] = Field.Of(replyQueue ?? throw AmqpException.Precondition("fast reply consumer does not exist"));
        }

        QueueWriter.ExpirationOf(message);
        Router.ValidateKeys(message);
    }

    /// <summary>Fails if one of a transaction's messages would be denied, before any is stored.</summary>
    public async ValueTask AuthorizeAllAsync(List<Publication> publications)
    {
        foreach (var message in publications.Select(static publication => publication.Message))
        {
            // The publish would wait for the same result, so this adds no round trip.
            var canRoute = _router.RouteByName(message) is not null
                || await (connection.MetadataSync ??= host.Broker.TrySyncAsync()).WaitAsync(connection.Closing);
            if (canRoute)
            {
                host.Mentioned.Add(message.RoutingKey);
                _router.Authorize(message, writer.Access);
            }
        }
    }

    public async ValueTask PublishAsync(Publication publication, bool isTransactional = false)
    {
        await connection.WaitToPublishAsync();
        var message = publication.Message;

        // Outdated bindings would confirm a message that misses some of its queues.
        var isReported = Confirms.IsEnabled || isTransactional;
        var named = isReported ? _router.RouteByName(message) : null;
        var early = Confirms.IsEnabled ? _early.TryRoute(publication, _router) : null;
        if (early is null)
        {
            // It must not overtake a copy that an earlier message still lacks.
            await connection.VerifyRoutesAsync();
        }

        var canRoute = !isReported || named is not null || early is not null
            || await (connection.MetadataSync ??= host.Broker.TrySyncAsync()).WaitAsync(connection.Closing);
        var queues = named ?? early ?? (canRoute ? _router.Route(message) : []);
        var isUnbound = queues.Count == 0;
        canRoute = canRoute && await _router.TryHoldDelayedAsync(message, connection.Closing);
        var exchange = message.Exchange.Length > 0 ? message.Exchange : null;
        ClusterLogException? refusal = null;
        host.Mentioned.Add(message.RoutingKey);
        if (canRoute && exchange is null)
        {
            _router.AuthorizeByName(writer.Access);
        }
        else if (canRoute && early is null)
        {
            refusal = _router.RemoveUnauthorized(message, writer.Access);
        }

        RefuseDelayedStream(queues);
        RecordUses(queues);
        WasRouted = queues.Count > 0;
        if (canRoute && isUnbound && publication.IsMandatory)
        {
            ReturnUnroutable(message);
        }

        var bytes = Math.Min((long)publication.Bytes * Math.Max(1, queues.Count), connection.Options.PublishBytesMax);
        var mayOverflow = exchange is not null || queues.Exists(static queue => queue.Definition.RejectsPublish);
        refusal ??= publication.IsMandatory && !isUnbound && Confirms.IsEnabled ? Confirms.QueuesDeleted : null;

        // The verification of an early route counts as a copy, so the confirm waits for it.
        var copies = early is null ? queues.Count : queues.Count + 1;
        var pending = Confirms.Add(
            copies, (int)bytes, isLarge: publication.Large is not null, mayOverflow, isByName: named is not null,
            exchange, canRoute ? null : Router.UnknownRoute(), refusal,
            returnable: publication.IsMandatory || !isReported ? KeepIfValidated(publication, queues) : null);
        if (early is not null)
        {
            _early.Add(message, pending);
        }

        await WriteAsync(message, queues, pending);
    }

    private void ReturnUnroutable(Message message)
    {
        lock (connection.Gate)
        {
            connection.Return(channel, message, ReplyCode.NoRoute, "NO_ROUTE");
        }
    }

    private async ValueTask WriteAsync(Message message, List<Queue> queues, PendingPublish pending)
    {
        try
        {
            await writer.WriteAsync(message, queues, pending.OnDelivery, connection.Closing);
        }
        catch (Exception error) when (error is ClusterLogException or AmqpException)
        {
            // The channel closes, so the publish gets no confirm and only has to stop counting as in flight.
            Confirms.CloseAtLast();
            for (var i = 0; i < queues.Count; i++)
            {
                pending.OnDelivery(default);
            }

            throw;
        }
    }

    /// <summary>The message with a body that outlives the publish, if any of its queues validates schemas.</summary>
    private Message? KeepIfValidated(Publication publication, List<Queue> queues)
    {
        foreach (var queue in queues)
        {
            if (host.Broker.ValidatesSchemas(queue.Topic))
            {
                // A small body lies in a buffer that is used again.
                var message = publication.Message;
                message.Body = publication.Large is null ? message.Body.ToArray() : message.Body;
                return message;
            }
        }

        return null;
    }

    private void RecordUses(List<Queue> queues)
    {
        foreach (var queue in queues)
        {
            if (!queue.IsForReplies)
            {
                connection.Uses?.Record(ResourceUse.Producer(queue.Topic));
            }
        }
    }

    /// <summary>A copy gets its offset now, so a consumer that resumes after a later offset would skip it.</summary>
    private void RefuseDelayedStream(List<Queue> queues)
    {
        if (queues.Find(static queue => queue is { DelayMs: > 0, Definition.IsStream: true }) is { } stream)
        {
            throw AmqpException.Precondition(
                $"a message with 'x-delay' cannot be routed to a stream: {host.Describe("queue", stream.Name)}");
        }
    }
}
