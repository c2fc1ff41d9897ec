using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Protocol.Routing;

/// <summary>
/// Finds the queues that a message goes to. One call at a time. A result lists each queue's name once, whether or not
/// the queue exists, and is valid until the next call.
/// </summary>
internal sealed class ExchangeRouter
{
    private readonly List<string> _queues = [];
    private readonly Stack<string> _pending = [];
    private readonly HashSet<(string Name, bool IsExchange)> _seen = [];

    /// <param name="follows">
    /// If given, messages pass only the bindings and alternate exchanges whose entries it accepts, and never the
    /// default exchange.
    /// </param>
    public List<string> Route(
        ExchangeTable table,
        string virtualHost,
        string exchange,
        List<string> keys,
        IRouteHeaders? headers,
        Func<CatalogEntry, bool>? follows = null)
    {
        Start(exchange);
        while (_pending.TryPop(out var name))
        {
            if (name.Length == 0)
            {
                for (var i = 0; follows is null && i < keys.Count; i++)
                {
                    Visit(keys[i], isExchange: false);
                }
            }
            else if (table.Find(virtualHost, name) is { } found
                && !Follow(found, keys, headers, follows)
                && found is { Definition.AlternateExchange: { } alternate, Entry: { } entry }
                && follows?.Invoke(entry) != false)
            {
                Visit(alternate, isExchange: true);
            }
        }

        return _queues;
    }

    /// <summary>The queues that any message can reach through bindings.</summary>
    public List<string> Reach(ExchangeTable table, string virtualHost, string exchange)
    {
        Start(exchange);
        while (_pending.TryPop(out var name))
        {
            var found = table.Find(virtualHost, name);
            foreach (var binding in found?.Bindings ?? [])
            {
                Visit(binding.Definition.Destination, binding.Definition.ToExchange);
            }

            if (found?.Definition.AlternateExchange is { } alternate)
            {
                Visit(alternate, isExchange: true);
            }
        }

        return _queues;
    }

    /// <summary>Whether the last result has a queue.</summary>
    public bool HasReached(string queue) => _seen.Contains((queue, false));

    private void Start(string exchange)
    {
        _queues.Clear();
        _seen.Clear();
        Visit(exchange, isExchange: true);
    }

    private bool Follow(Exchange exchange, List<string> keys, IRouteHeaders? headers, Func<CatalogEntry, bool>? follows)
    {
        var isMatched = false;
        foreach (var key in keys)
        {
            foreach (var binding in exchange.Match(key, headers))
            {
                isMatched = true;
                if (follows?.Invoke(binding.Entry) != false)
                {
                    Visit(binding.Definition.Destination, binding.Definition.ToExchange);
                }
            }
        }

        return isMatched;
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
        else
        {
            _queues.Add(name);
        }
    }
}
