using ClusterLog.Amqp.Model;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Text;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Amqp.Topology;

/// <summary>
/// Logs each argument that is accepted without effect, once for each kind of use until the broker stops. Thread safe.
/// </summary>
internal sealed class IgnoredArguments(ILogger<IgnoredArguments> logger)
{
    /// <summary>Clients choose the names. Beyond this many, one last line says that no more are logged.</summary>
    public const int LoggedMax = 256;

    private const string NoEffect = "it has no effect in ClusterLog";

    private readonly HashSet<(string Kind, string Argument, string Reason)> _logged = [];
    private readonly Lock _gate = new();

    /// <param name="name">The queue's.</param>
    /// <param name="declared">What a client has declared.</param>
    /// <param name="existing">The queue, if this was a redeclaration.</param>
    public void OfQueue(string name, QueueDefinition declared, QueueDefinition? existing = null)
    {
        var given = declared.DeclaredArguments();
        foreach (var key in given.Keys)
        {
            var argument = QueueArguments.All.FirstOrDefault(known => known.Name == key);
            var isOfRetry = key is DelayedRetry.TypeArgument or DelayedRetry.MinArgument or DelayedRetry.MaxArgument;
            if (argument?.Apply is null || (isOfRetry && declared.IsStream))
            {
                Log("queue", name, key, NoEffect);
            }
            else if (isOfRetry && declared is { Retry: null, RetryType: not "disabled" })
            {
                Log("queue", name, key, "delayed retry needs the type all, failed or returned, and a minimum above 0");
            }
            else if (existing is not null && argument.TextIn(given) != argument.TextIn(existing.DeclaredArguments()))
            {
                Log("queue", name, key, "the queue exists, and keeps the value of its first declaration");
            }
        }
    }

    public void OfExchange(ExchangeDefinition exchange)
    {
        var hashes = exchange.Type == ExchangeTypes.ConsistentHash
            || exchange.ArgumentTable.TextOf(ExchangeTypes.DelayedTypeArgument) == ExchangeTypes.ConsistentHash;
        foreach (var argument in exchange.ArgumentTable.Items)
        {
            var hasEffect = argument.Name switch
            {
                ExchangeTypes.DelayedTypeArgument => exchange.Type == ExchangeTypes.Delayed,
                ExchangeTypes.HashHeaderArgument or ExchangeTypes.HashPropertyArgument => hashes,
                _ => false,
            };
            if (!hasEffect)
            {
                Log("exchange", exchange.Name, argument.Name, NoEffect);
            }
        }
    }

    public void OfConsumer(string queue, FieldTable arguments)
    {
        foreach (var key in arguments.Keys)
        {
            if (key is not ("x-priority" or "x-consumer-timeout" or StreamReaders.Offset))
            {
                Log("consumer of queue", queue, key, NoEffect);
            }
        }
    }

    public void OfPolicy(string name, IEnumerable<string> hints)
    {
        foreach (var key in hints)
        {
            Log("policy", name, key, NoEffect);
        }
    }

    private void Log(string kind, string name, string argument, string reason)
    {
        int count;
        lock (_gate)
        {
            if (_logged.Count >= LoggedMax || !_logged.Add((kind, argument, reason)))
            {
                return;
            }

            count = _logged.Count;
        }

        logger.ArgumentIgnored(PrintableText.Shorten(argument), kind, PrintableText.Shorten(name), reason);
        if (count == LoggedMax)
        {
            logger.TooManyArgumentsIgnored(count);
        }
    }
}
