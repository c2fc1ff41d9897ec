using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Features.Links;

/// <summary>
/// Selects the waiting messages of delayed-message exchanges together with their queues, so that a link need not name
/// the exchange. A shared exchange is left out: fencing its topic would hold back the other queues' messages. Pure.
/// </summary>
internal static class DelayedTopics
{
    /// <summary>Whether the topic holds delayed messages for durable queues, and all of those are selected.</summary>
    public static bool FeedsOnly(MetadataSnapshot snapshot, string topic, Func<string, bool> isSelected)
    {
        if (!RouteTopics.IsDelayed(topic))
        {
            return false;
        }

        var durable = TopicsBehind(snapshot, RouteTopics.SourceOf(topic)!)
            .Where(name => snapshot.Topics.TryGetValue(name, out var one) && !QueueRules.IsTemporary(snapshot, one))
            .ToList();
        return durable.Count > 0 && durable.All(isSelected);
    }

    private static HashSet<string> TopicsBehind(MetadataSnapshot snapshot, string first)
    {
        HashSet<string> topics = [];
        HashSet<string> exchanges = [first];
        Stack<string> pending = new([first]);
        while (pending.TryPop(out var exchange))
        {
            // The exchange's own entry leads to its alternate.
            var own = snapshot.Catalog.Find(ExchangeDefinition.KeyOf(exchange));
            foreach (var route in BindingDefinition.From(snapshot.Catalog, exchange).Append(own))
            {
                var targets = RouteTargets.Of(snapshot, route);
                if (!targets.AreExchanges)
                {
                    topics.UnionWith(targets.Names);
                }
                else if (exchanges.Add(targets.Names[0]))
                {
                    pending.Push(targets.Names[0]);
                }
            }
        }

        return topics;
    }
}
