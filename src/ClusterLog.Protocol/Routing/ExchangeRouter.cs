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
    private int _firstDelayed;

    /// <summary>The delayed-message exchanges at which the last message has to wait, or that were reached.</summary>
    public List<string> Delaying { get; } = [];

    /// <summary>
    /// Whether the last message passed an exchange that picks one binding or has an alternate exchange. A change of its
    /// bindings can replace one destination with another.
    /// </summary>
    public bool HasChosen { get; private set; }

    /// <param name="follows">
    /// If given, messages pass only the bindings and alternate exchanges whose entries it accepts, and never the
    /// default exchange.
    /// </param>
    /// <param name="stopsAtDelay">Whether to leave out the queues behind <see cref="Delaying"/>.</param>
    public List<string> Route(
        ExchangeTable table,
        string virtualHost,
        string exchange,
        List<string> keys,
        IRoutedMessage? message,
        Func<CatalogEntry, bool>? follows = null,
        bool stopsAtDelay = false)
    {
        Start(exchange);
        Drain(table, virtualHost, keys, message, follows);

        // A message is delayed once, and not for a queue that it also reaches without a delayed-message exchange.
        _firstDelayed = _queues.Count;
        for (var i = 0; i < Delaying.Count && !stopsAtDelay; i++)
        {
            _pending.Push(Delaying[i]);
            Drain(table, virtualHost, keys, message, follows);
        }

        return _queues;
    }

    /// <summary>Whether the queue at an index of the last result gets the message after its delay.</summary>
    public bool IsDelayed(int index) => index >= _firstDelayed;

    /// <summary>The queues that any message can reach through bindings.</summary>
    public List<string> Reach(ExchangeTable table, string virtualHost, string exchange)
    {
        Start(exchange);
        while (_pending.TryPop(out var name))
        {
            var found = table.Find(virtualHost, name);
            if (found?.Definition.Type == ExchangeTypes.Delayed)
            {
                Delaying.Add(name);
            }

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
        Delaying.Clear();
        HasChosen = false;
        _firstDelayed = int.MaxValue;
        Visit(exchange, isExchange: true);
    }

    private void Drain(
        ExchangeTable table,
        string virtualHost,
        List<string> keys,
        IRoutedMessage? message,
        Func<CatalogEntry, bool>? follows)
    {
        while (_pending.TryPop(out var name))
        {
            var found = name.Length > 0 ? table.Find(virtualHost, name) : null;
            if (name.Length == 0)
            {
                for (var i = 0; follows is null && i < keys.Count; i++)
                {
                    Visit(keys[i], isExchange: false);
                }
            }
            else if (found?.Definition.Type == ExchangeTypes.Delayed
                && _firstDelayed == int.MaxValue
                && MessageDelay.Of(message) > 0)
            {
                Delaying.Add(name);
            }
            else if (found is not null
                && !Follow(found, keys, message, follows)
                && found is { Definition.AlternateExchange: { } alternate, Entry: { } entry }
                && follows?.Invoke(entry) != false)
            {
                Visit(alternate, isExchange: true);
            }
        }
    }

    private bool Follow(
        Exchange exchange, List<string> keys, IRoutedMessage? message, Func<CatalogEntry, bool>? follows)
    {
        HasChosen |= exchange.PicksOne || exchange.Definition.AlternateExchange is not null;
        var isMatched = false;
        for (var i = 0; i < keys.Count && (i == 0 || !exchange.PicksOne); i++)
        {
            foreach (var binding in exchange.Match(keys[i], message))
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
