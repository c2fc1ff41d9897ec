using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>What a link copies of a subscription: everything but the ids that its cluster has assigned.</summary>
/// <param name="Topic">A topic's name, or patterns.</param>
/// <param name="CreationId">Distinguishes a subscription from an earlier one of its name.</param>
/// <param name="Starts">By topic and partition; 0 where it has none.</param>
[WireRecord]
internal sealed partial record CopiedSubscription(
    string Name,
    string Topic,
    long CreationId,
    [WireCodec(typeof(TopicStartsCodec))] ImmutableSortedDictionary<string, ImmutableArray<long>> Starts,
    [WireCodec(typeof(SubscriptionCodec), Read = nameof(SubscriptionCodec.ReadSettings))] SubscriptionSettings Settings)
    : IPeerMessage<CopiedSubscription>
{
    /// <param name="topics">The subscription's topics whose starts are wanted.</param>
    public static CopiedSubscription Of(SubscriptionInfo subscription, IEnumerable<TopicInfo> topics)
    {
        var starts = topics
            .Where(topic => topic.Partitions.Any(partition => subscription.StartOf(partition) > 0))
            .ToImmutableSortedDictionary(
                static topic => topic.Name,
                topic => ImmutableArray.CreateRange(topic.Partitions, subscription.StartOf),
                StringComparer.Ordinal);
        return new(subscription.Name, subscription.Topic, subscription.CreationId, starts, subscription.Settings);
    }
}
