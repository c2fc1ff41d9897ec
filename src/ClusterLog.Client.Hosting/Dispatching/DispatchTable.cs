using System.Text;
using ClusterLog.Client.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Hosting.Dispatching;

/// <summary>Which handler gets a message of a queue, or of one topic in a group. Immutable.</summary>
internal sealed class DispatchTable
{
    private readonly Dictionary<string, Route> _byName = new(StringComparer.Ordinal);

    // The same, for a search that need not decode the header.
    private readonly (byte[] Name, Route Route)[] _byBytes;
    private readonly Endpoint _endpoint;
    private readonly Route? _tombstones;
    private readonly Route? _untyped;
    private readonly Route? _unknown;
    private readonly bool _skipsUnknown;

    /// <exception cref="InvalidOperationException">The registrations are ambiguous.</exception>
    public DispatchTable(
        Endpoint endpoint,
        IReadOnlyList<HandlerRegistration> handlers,
        IReadOnlyList<DefaultRule> rules,
        MessageSerializer format)
    {
        _endpoint = endpoint;
        if (handlers.GroupBy(static handler => handler.Message).FirstOrDefault(same => same.Count() > 1) is { } twice)
        {
            throw Invalid($"has several handlers of {twice.Key.Name}, but a message goes to only one. "
                + "For concurrency, set Workers. For a second reaction, use another group or subscription");
        }

        if (handlers.FirstOrDefault(static handler => handler.Message == typeof(Tombstone)) is { } deletions)
        {
            _tombstones = new Route(deletions, typeof(Tombstone), Read: static _ => new Tombstone());
        }

        var routes = handlers.Where(static handler => handler.Message != typeof(Tombstone))
            .Select(handler => new Route(handler, handler.Message, handler.CreateReader(format, handler.Message)))
            .ToList();
        AddNames(routes, format);
        _byBytes = [.. _byName.Select(static named => (Encoding.UTF8.GetBytes(named.Key), named.Value))];

        // A rule of a group may be about the handler of another topic.
        var applying = rules.Where(rule => rule.Message is null || routes.Exists(route => route.Type == rule.Message));
        var forUntyped = FindRule(applying.Where(static rule => rule.TakesUntyped));
        var forUnknown = FindRule(applying.Where(static rule => rule.TakesUnknown));
        _skipsUnknown = forUnknown is { Message: null };
        _untyped = routes.Find(route => route.Type == forUntyped?.Message);
        _unknown = routes.Find(route => route.Type == forUnknown?.Message);

        var namesItsType = _byName.Values.Any(static route => TypeName.Of(route.Type).IsDeclared);
        if (routes is [var lone] && !namesItsType && !applying.Any())
        {
            _untyped = lone;
            _unknown = lone;
        }

        var unreachable = routes.Except(_byName.Values).Except([_untyped, _unknown]).FirstOrDefault();
        if (unreachable is not null && !_byName.Values.Any(route => route.Handler == unreachable.Handler))
        {
            var (fault, remedy) = ("has no type name", "Use a class of your own");
            if (unreachable.Type.IsAbstract)
            {
                (fault, remedy) = ("is abstract", "Declare its derived types with [JsonDerivedType] or [Union]");
            }

            throw Invalid($"cannot tell which messages are {unreachable.Type.Name}, which {fault}. "
                + $"{remedy}, or make this handler the default");
        }
    }

    /// <returns>Null if the message is to be skipped.</returns>
    /// <exception cref="RejectedMessageException">It has no handler.</exception>
    public Route? Find(in ConsumedRecord record)
    {
        if (record.Value is null)
        {
            return _tombstones ?? throw new RejectedMessageException(
                $"The value is null, and {_endpoint} has no handler of {nameof(Tombstone)}.");
        }

        var type = FindTypeHeader(record.Headers);
        if (type.IsEmpty)
        {
            return _untyped ?? throw new RejectedMessageException(
                $"The message has no header {MessageTypes.Header}, and {_endpoint} has no default handler.");
        }

        foreach (var (name, route) in _byBytes)
        {
            if (type.SequenceEqual(name))
            {
                return route;
            }
        }

        if (_unknown is not null || _skipsUnknown)
        {
            return _unknown;
        }

        throw new RejectedMessageException(
            $"No handler of {_endpoint} takes the type '{PrintableText.Shorten(Encoding.UTF8.GetString(type))}'. "
            + $"Its types are: {string.Join(", ", _byName.Keys)}.");
    }

    private static ReadOnlySpan<byte> FindTypeHeader(IReadOnlyList<RecordHeader> headers)
    {
        for (var i = headers.Count - 1; i >= 0; i--)
        {
            var (name, value) = headers[i];
            if (name == MessageTypes.Header)
            {
                return value.GetValueOrDefault().Span;
            }
        }

        return [];
    }

    private void AddNames(List<Route> routes, MessageSerializer format)
    {
        // A derived type goes to the handler of its base, unless it has one of its own.
        var derived =
            from route in routes
            from type in format.DerivedTypesOf(route.Type)
            where !routes.Exists(other => other.Type == type)
            select new Route(route.Handler, type, route.Handler.CreateReader(format, type));

        // No sender writes the class name of an interface or an abstract class.
        var named = routes.Where(static route => !route.Type.IsAbstract || TypeName.Of(route.Type).IsDeclared);
        foreach (var route in named.Concat(derived))
        {
            foreach (var name in TypeName.Of(route.Type).Accepted)
            {
                if (!_byName.TryAdd(name, route))
                {
                    throw Invalid($"has two handlers for the type '{name}': "
                        + $"those of {_byName[name].Handler.Message} and {route.Handler.Message}");
                }
            }
        }
    }

    private DefaultRule? FindRule(IEnumerable<DefaultRule> rules) =>
        rules.DistinctBy(static rule => rule.Message).ToList() switch
        {
            [] => null,
            [var only] => only,
            _ => throw Invalid("has several rules for the same messages without a handler"),
        };

    private InvalidOperationException Invalid(string reason) => new($"The {_endpoint} {reason}.");
}

/// <summary>A handler, and how to read its messages of one type.</summary>
internal sealed record Route(HandlerRegistration Handler, Type Type, Func<ReadOnlyMemory<byte>, object?> Read);
