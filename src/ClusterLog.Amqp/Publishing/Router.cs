using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Topology;
using ClusterLog.Amqp.Wire;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Amqp.Publishing;

/// <summary>Finds the queues that a message goes to. One call at a time.</summary>
internal sealed class Router(VirtualHost host)
{
    private const int KeysMax = 1_000;

    private readonly List<string> _keys = [];
    private readonly List<Queue> _queues = [];
    private readonly Stack<string> _pending = [];
    private readonly HashSet<(string Name, bool IsExchange)> _seen = [];

    /// <summary>Lists each queue once, until the next call. Removes the message's BCC header.</summary>
    public List<Queue> Route(Message message)
    {
        ReadKeys(message);
        _queues.Clear();
        _seen.Clear();
        Visit(message.Exchange, isExchange: true);
        while (_pending.TryPop(out var name))
        {
            if (name.Length == 0)
            {
                foreach (var key in _keys)
                {
                    Visit(key, isExchange: false);
                }
            }
            else if (host.FindExchange(name) is { } exchange && !Follow(exchange, message) && exchange.Definition.AlternateExchange is { } alternate)
            {
                Visit(alternate, isExchange: true);
            }
        }

        return _queues;
    }

    /// <summary>The route of a message that names one known queue, to which no new queue or binding can add. Null for any other.</summary>
    public List<Queue>? RouteByName(Message message) => message.Exchange.Length == 0
        && (message.Headers is not { } headers || (headers.Find("CC").Type == '\0' && headers.Find("BCC").Type == '\0'))
        && Route(message) is [_] queues ? queues : null;

    public static ClusterLogException UnknownRoute() =>
        new(ErrorCode.MetadataNotAvailable, "This broker cannot reach the controller, so it may not know the message's queues.");

    private void ReadKeys(Message message)
    {
        _keys.Clear();
        _keys.Add(message.RoutingKey);
        foreach (var name in (ReadOnlySpan<string>)["CC", "BCC"])
        {
            if (message.Headers?.Find(name) is { Type: not '\0' } field)
            {
                _keys.AddRange(field.Type == 'A' && field.Items().Count() <= KeysMax && field.Items().All(static key => key is { Type: 'S', Bytes.Length: <= 255 })
                    ? field.Items().Select(static key => key.Text!)
                    : throw AmqpException.Precondition($"the header '{name}' must be an array of up to {KeysMax} routing keys"));
            }
        }

        message.Headers?.Remove("BCC");
    }

    private bool Follow(Exchange exchange, Message message)
    {
        var isRouted = false;
        foreach (var key in _keys)
        {
            foreach (var binding in exchange.Match(key, message.Headers))
            {
                isRouted = true;
                Visit(binding.Destination, binding.ToExchange);
            }
        }

        return isRouted;
    }

    private void Visit(string name, bool isExchange)
    {
        if (!_seen.Add((name, isExchange)))
        {
            return;
        }

        if (isExchange)
        {
            _pending.Push(name);
        }
        else if (host.FindQueue(name) is { } queue)
        {
            _queues.Add(queue);
        }
    }
}
