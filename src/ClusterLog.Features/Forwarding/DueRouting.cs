using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Features.Forwarding;

/// <summary>
/// Stores one exchange's due messages in the queues that are bound now. Their publishers are gone, so they follow only
/// the routes that grant access. One call at a time.
/// </summary>
/// <param name="topic">Where the messages have waited.</param>
internal sealed class DueRouting(ClientServices services, DeadLetterCourier courier, string topic)
{
    /// <summary>Bounds the memory of the copies.</summary>
    private const int QueuesAtOnceMax = 8;

    private readonly string _exchange = RouteTopics.SourceOf(topic)!;
    private readonly ExchangeRouter _router = new();
    private readonly DroppedCopies _dropped = new(services);

    /// <summary>By offset, the queues that have a message which waits for another one, so a retry skips them.</summary>
    private readonly Dictionary<long, HashSet<string>> _stored = [];

    /// <returns>By offset, why a message has to be tried again.</returns>
    public async Task<Dictionary<long, string>> RouteAsync(
        List<DueMessage> messages, CancellationToken cancellationToken)
    {
        var snapshot = services.Metadata.Snapshot;
        var copies =
            from message in messages
            from queue in FindQueues(snapshot, message)
            where _stored.GetValueOrDefault(message.Offset)?.Contains(queue) != true
            group message by queue;
        Dictionary<long, string> refusals = [];
        foreach (var chunk in copies.Chunk(QueuesAtOnceMax))
        {
            var results = await Task.WhenAll(chunk.Select(one => SendAsync(snapshot, one, cancellationToken)));
            foreach (var (batch, refused) in chunk.Zip(results))
            {
                Note(batch, refused, refusals);
            }
        }

        foreach (var done in messages.Where(one => !refusals.ContainsKey(one.Offset)))
        {
            _stored.Remove(done.Offset);
        }

        return refusals;
    }

    private void Note(
        IGrouping<string, DueMessage> batch, Dictionary<long, string> refused, Dictionary<long, string> refusals)
    {
        foreach (var message in batch)
        {
            if (refused.TryGetValue(message.Offset, out var error))
            {
                refusals[message.Offset] = error;
                continue;
            }

            _stored.TryAdd(message.Offset, []);
            _stored[message.Offset].Add(batch.Key);
        }
    }

    /// <summary>The stored names of a message's queues.</summary>
    private List<string> FindQueues(MetadataSnapshot snapshot, DueMessage message)
    {
        if (ExchangeDefinition.Find(snapshot.Catalog, _exchange) is not { } exchange)
        {
            _dropped.Add(topic, _exchange, DropReason.Unroutable);
            return [];
        }

        var trail = message.Routed.Trail;
        var all = Route(follows: null);
        if (all.Count == 0)
        {
            _dropped.Add(topic, _exchange, DropReason.Unroutable);
        }

        if (services.Options.Authorization.Mode != AuthorizationMode.Enforce)
        {
            return all;
        }

        var granted = Route(route => RouteGrants.IsTrusted(snapshot, route));
        foreach (var denied in all.Except(granted))
        {
            _dropped.Add(_exchange, denied, DropReason.Unauthorized);
        }

        return granted;

        List<string> Route(Func<CatalogEntry, bool>? follows)
        {
            var (table, host) = (ExchangeTable.Of(snapshot.Catalog), exchange.VirtualHost);
            var names = _router.Route(table, host, exchange.Name, [.. trail.RoutingKeys], message.Routed, follows);
            return [.. names.Where(name => !trail.IsCycle(name)).Select(name => QueueNames.Of(name, host))];
        }
    }

    /// <returns>By offset, why the queue may lack a message. It has the others, or will never take them.</returns>
    private async Task<Dictionary<long, string>> SendAsync(
        MetadataSnapshot snapshot, IGrouping<string, DueMessage> copies, CancellationToken cancellationToken)
    {
        if (LetterTarget.Find(snapshot, copies.Key) is not { } target)
        {
            foreach (var _ in copies)
            {
                _dropped.Add(_exchange, copies.Key, DropReason.Missing);
            }

            return [];
        }

        if (target.Partition.Config.IsRestoring)
        {
            var restoring = $"Topic '{target.Partition.Topic}' is being restored.";
            return copies.ToDictionary(static message => message.Offset, _ => restoring);
        }

        var messages = copies.Where(one => IsAccepted(target, one)).ToList();
        var (stored, problem) = await FittingBatches.SendAsync(
            messages, part => courier.AppendAsync(target.Partition.Group, Build(target, part), cancellationToken));
        return messages.Skip(stored).ToDictionary(static message => message.Offset, _ => problem!);
    }

    /// <summary>A delay must not get a publisher past a queue's limits. Dead letters are exempt from them.</summary>
    private bool IsAccepted(LetterTarget target, DueMessage message)
    {
        var partition = target.Partition;
        if (!message.IsLetter && message.BodyBytes > partition.Config.RecordBytesMax(services.Options.Limits))
        {
            _dropped.Add(_exchange, partition.Topic, DropReason.TooLarge);
            return false;
        }

        if (message.IsLetter || !partition.Config.ValidatesSchemas)
        {
            return true;
        }

        var isValid = services.Validator.Accepts(partition, Build(target, [message]));
        if (!isValid)
        {
            _dropped.Add(_exchange, partition.Topic, DropReason.SchemaViolation);
        }

        return isValid;
    }

    private byte[] Build(LetterTarget target, List<DueMessage> messages)
    {
        using var batch = new RecordBatchBuilder();
        messages.ForEach(message => message.AppendTo(batch, target, services.Clock.LatestMs));
        return batch.Build().ToArray();
    }
}
