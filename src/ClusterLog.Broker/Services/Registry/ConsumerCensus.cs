using ClusterLog.Protocol;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Broker.Services.Registry;

/// <summary>Counts this broker's consumers by subscription, in one pass over its connections.</summary>
internal sealed class ConsumerCensus
{
    private readonly Dictionary<(string Subscription, bool IsDirect), int> _counts = [];

    public ConsumerCensus(IEnumerable<RegisteredConnection> connections)
    {
        foreach (var connection in connections)
        {
            if (connection.Tracked.Owner is not { Identity: not null } owner)
            {
                continue;
            }

            // A connection that polls counts once. One that registers its consumers counts with each.
            var registered = SubscriptionsOf(owner.OpenUses).ToList();
            var polled = SubscriptionsOf(connection.Tracked.Uses.All).Except(registered);
            var isDirect = connection.Protocol is ConnectionProtocol.Native or ConnectionProtocol.Kafka;
            foreach (var name in registered.Concat(polled))
            {
                _counts[(name, isDirect)] = Of(name, isDirect) + 1;
            }
        }
    }

    public int Of(string subscription, bool isDirect) => _counts.GetValueOrDefault((subscription, isDirect));

    private static IEnumerable<string> SubscriptionsOf(IEnumerable<ResourceUse> uses) =>
        uses.Where(static use => use.Role == ConnectionRole.Receiver).Select(static use => use.Subscription);
}
