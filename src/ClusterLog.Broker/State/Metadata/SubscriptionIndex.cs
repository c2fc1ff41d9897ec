using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Finds one of a topic's subscriptions without a look at the others. Immutable.</summary>
internal sealed class SubscriptionIndex
{
    // All partitions of a topic have the same list, and so the same index, which goes when the list does.
    private static readonly ConditionalWeakTable<SubscriptionInfo[], SubscriptionIndex> Known = [];

    private readonly Dictionary<LogIndex, SubscriptionInfo> _byId = [];
    private readonly Dictionary<string, SubscriptionInfo> _byName = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SubscriptionInfo> _byShareGroup = new(StringComparer.Ordinal);

    private SubscriptionIndex(SubscriptionInfo[] subscriptions)
    {
        foreach (var subscription in subscriptions)
        {
            _byId.TryAdd(subscription.Id, subscription);
            _byName.TryAdd(subscription.Name, subscription);
            if (subscription.Settings.ShareGroup.Length > 0)
            {
                _byShareGroup.TryAdd(subscription.Settings.ShareGroup, subscription);
            }
        }

        OfShareGroups = [.. subscriptions.Where(static one => one.Settings.ShareGroup.Length > 0)];
    }

    /// <summary>Those that were created for Kafka share groups.</summary>
    public ImmutableArray<SubscriptionInfo> OfShareGroups { get; }

    /// <summary>The index of a list, made when it is first asked for. Any thread.</summary>
    public static SubscriptionIndex Of(ImmutableArray<SubscriptionInfo> subscriptions) =>
        Known.GetValue(ImmutableCollectionsMarshal.AsArray(subscriptions)!, static all => new SubscriptionIndex(all));

    /// <summary>The one with an id; null for none.</summary>
    public SubscriptionInfo? Find(LogIndex id) => _byId.GetValueOrDefault(id);

    /// <summary>The one with a name; null for none.</summary>
    public SubscriptionInfo? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>The one that was created for a Kafka share group; null for none.</summary>
    public SubscriptionInfo? FindOfShareGroup(string group) => _byShareGroup.GetValueOrDefault(group);
}
