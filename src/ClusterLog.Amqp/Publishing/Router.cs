using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Publishing;

/// <summary>Finds the queues that a message goes to. One call at a time.</summary>
internal sealed class Router(VirtualHost host)
{
    private const int KeysMax = 1_000;

    private readonly List<string> _keys = [];
    private readonly List<Queue> _queues = [];
    private readonly ExchangeRouter _exchanges = new();

    /// <summary>Lists each queue once, until the next call. Removes the message's BCC header.</summary>
    public List<Queue> Route(Message message)
    {
        ReadKeys(message);
        message.Headers?.Remove("BCC");
        return FindQueues(message);
    }

    /// <summary>Fails if publishing the message would be denied. It changes neither the message nor a metric.</summary>
    public void Authorize(Message message, PublishAccess access)
    {
        ReadKeys(message);
        FindQueues(message);
        if (message.Exchange.Length == 0)
        {
            AuthorizeByName(access);
            return;
        }

        access.Authorize(host.ResourceOf(message.Exchange));

        // An exchange that delays a copy routes it later, and holds it until then.
        var isHeld = _queues.Exists(static queue => queue.DelayMs > 0);
        if (!isHeld && FindUnauthorized(message, access)?.Count == _queues.Count)
        {
            access.Authorize(_queues[0].Topic);
        }
    }

    /// <summary>
    /// Replaces the delayed copies of the last route with one for each exchange that delays them, which routes it when
    /// it is due. They stay where the exchanges cannot hold messages, and where a queue refuses all writes.
    /// </summary>
    /// <returns>False after a transient error, which leaves no route.</returns>
    public async ValueTask<bool> TryHoldDelayedAsync(Message message, CancellationToken cancellationToken)
    {
        if (_exchanges.Delaying.Count == 0 || _queues.Exists(one => host.Broker.DescribeReadOnly(one.Topic) != null))
        {
            return true;
        }

        List<Queue> holders = [];
        try
        {
            foreach (var exchange in _exchanges.Delaying)
            {
                var topic = RouteTopics.DelayedOf(host.ResourceOf(exchange));
                if (!await host.Broker.Routes.TryOpenAsync(topic, cancellationToken)
                    || host.Broker.FindSubscription(topic) is not var (_, id))
                {
                    return true;
                }

                holders.Add(new(exchange, topic, topic, id, QueueDefinition.Native)
                {
                    DelayMs = MessageDelay.Of(message),
                    DelayedKeys = _keys[1..],
                });
            }
        }
        catch (ClusterLogException)
        {
            _queues.Clear();
            return false;
        }

        _queues.RemoveAll(static queue => queue.DelayMs > 0);
        _queues.AddRange(holders);
        return true;
    }

    /// <summary>
    /// Removes from the last route each queue on which neither the publisher nor the maker of its bindings has a right.
    /// Fails if that leaves none.
    /// </summary>
    /// <returns>The error for the case that no remaining queue stores the message; null if none was removed.</returns>
    public ClusterLogException? RemoveUnauthorized(Message message, PublishAccess access)
    {
        if (FindUnauthorized(message, access) is not { } denied)
        {
            return null;
        }

        foreach (var queue in denied)
        {
            host.Broker.Routes.ReportDropped(host.ResourceOf(message.Exchange), queue.Topic, DropReason.Unauthorized);
        }

        _queues.RemoveAll(denied.ToHashSet<Queue>(ReferenceEqualityComparer.Instance).Contains);
        if (_queues.Count == 0)
        {
            access.Authorize(denied[0].Topic);
        }

        return new(ErrorCode.AccessDenied, $"The publisher needs Write on topic '{denied[0].Topic}'.");
    }

    /// <summary>The route of a message that names one known queue, to which no new queue or binding can add. Null for any other.</summary>
    public List<Queue>? RouteByName(Message message) =>
        message.Exchange.Length == 0 && HasOneKey(message) && Route(message) is [_] queues ? queues : null;

    /// <summary>
    /// The route of a message if a newer binding can only add queues to it, and nothing but copies follows from it: no
    /// return, refusal or delay. Null for any other. The message stays as it is, so it can be routed again.
    /// </summary>
    public List<Queue>? RouteEarly(Message message, PublishAccess access)
    {
        if (!HasOneKey(message) || MessageDelay.Of(message) > 0)
        {
            return null;
        }

        var queues = Route(message);
        return queues.Count > 0 && !_exchanges.HasChosen && FindUnauthorized(message, access) is null ? queues : null;
    }

    /// <summary>Checks the CC and BCC headers at once, because a transaction routes only when it commits.</summary>
    public static void ValidateKeys(Message message)
    {
        _ = KeysIn(message, "CC");
        _ = KeysIn(message, "BCC");
    }

    public static ClusterLogException UnknownRoute() =>
        new(ErrorCode.MetadataNotAvailable, "This broker cannot reach the controller, so it may not know the message's queues.");

    /// <summary>
    /// Authorizes the last routed message, for the default exchange. A publisher who may not describe a queue gets the
    /// same denial whether or not it exists.
    /// </summary>
    public void AuthorizeByName(PublishAccess access)
    {
        if (_queues.Count != _keys.Count || !_queues.TrueForAll(static queue => queue.Topic == queue.Subscription))
        {
            foreach (var key in _keys)
            {
                if (key.Length > 0 && IsHidden(key))
                {
                    access.Authorize(host.ResourceOf(key));
                }
            }
        }

        foreach (var queue in _queues)
        {
            access.Authorize(queue.Topic);
        }
    }

    /// <summary>The queues that <see cref="RemoveUnauthorized"/> removes; null if there is none.</summary>
    private List<Queue>? FindUnauthorized(Message message, PublishAccess access)
    {
        List<string>? granted = null;
        List<Queue>? denied = null;
        foreach (var queue in _queues)
        {
            if (access.PathTo(queue) != CopyPath.Granted)
            {
                continue;
            }

            granted ??= _exchanges.Route(
                host.Exchanges, host.Name, message.Exchange, _keys, message, access.IsTrusted);
            var isReached = queue.DelayedKeys is null
                ? _exchanges.HasReached(queue.Name)
                : _exchanges.Delaying.Contains(queue.Name);
            if (!isReached)
            {
                denied ??= [];
                denied.Add(queue);
            }
        }

        return denied;
    }

    private List<Queue> FindQueues(Message message)
    {
        _queues.Clear();
        var names = _exchanges.Route(host.Exchanges, host.Name, message.Exchange, _keys, message);
        for (var i = 0; i < names.Count; i++)
        {
            if (host.FindQueue(names[i]) is { } queue)
            {
                _queues.Add(_exchanges.IsDelayed(i) ? queue with { DelayMs = MessageDelay.Of(message) } : queue);
            }
        }

        return _queues;
    }

    private bool IsHidden(string name)
    {
        var mayWrite = host.FindQueue(name) is { } queue
            && host.Broker.Allows(host.Lease.Caller, AclResourceType.Topic, queue.Topic, AclOperation.Write);
        return !mayWrite && !host.Names.ShowsQueue(host.ResourceOf(name));
    }

    private static bool HasOneKey(Message message) =>
        message.Headers is not { } headers || (headers.Find("CC").Type == '\0' && headers.Find("BCC").Type == '\0');

    private void ReadKeys(Message message)
    {
        _keys.Clear();
        _keys.Add(message.RoutingKey);
        _keys.AddRange(KeysIn(message, "CC"));
        _keys.AddRange(KeysIn(message, "BCC"));
    }

    /// <summary>As in RabbitMQ, items that are not strings are skipped.</summary>
    private static string[] KeysIn(Message message, string header)
    {
        if (message.Headers?.Find(header) is not { Type: not '\0' } field)
        {
            return [];
        }

        var keys = field.Items().Where(static key => key.Type == 'S').Take(KeysMax + 1).ToList();
        return field.Type == 'A' && keys.Count <= KeysMax && keys.TrueForAll(static key => key.Bytes.Length <= 255)
            ? [.. keys.Select(static key => key.Text!)]
            : throw AmqpException.Precondition(
                $"the header '{header}' must be an array of up to {KeysMax} routing keys");
    }
}
