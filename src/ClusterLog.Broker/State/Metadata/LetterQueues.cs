using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Finds where a subscription's dead letters wait. Every view of dead letters starts here. Pure.</summary>
internal static class LetterQueues
{
    /// <summary>The dead-letter topic; empty if the subscription has none, or it was deleted.</summary>
    public static IReadOnlyList<LetterQueue> Of(MetadataSnapshot snapshot, SubscriptionInfo source)
    {
        if (snapshot.FindPartition(source.Settings.DeadLetterTopic, 0) is not { } partition)
        {
            return [];
        }

        var progress = partition.FindServed(RedriveSubscription.NameOf(source.Name));
        var first = new LetterQueue(partition, partition.FindServed(partition.Topic), progress)
        {
            IsBuffer = IsBuffer(snapshot, partition.Topic),
        };
        return [first];
    }

    /// <summary>Whether a subscription only holds letters on their way to an exchange, and is no user's queue.</summary>
    public static bool IsBuffer(MetadataSnapshot snapshot, string subscription) =>
        snapshot.Catalog.Find(DeadLetterRoute.KeyOf(subscription)) is not null;
}

/// <summary>A partition with dead letters. A letter waits until one of the two subscriptions is done with it.</summary>
/// <param name="Partition">The first of its topic, which takes all letters.</param>
/// <param name="Queue">The subscription from which users consume the letters; null if the topic is no queue.</param>
/// <param name="Progress">The source's <see cref="RedriveSubscription"/>, if it has one here.</param>
internal sealed record LetterQueue(PartitionInfo Partition, SubscriptionInfo? Queue, SubscriptionInfo? Progress)
{
    /// <summary>Whether brokers forward its letters to an exchange.</summary>
    public bool IsBuffer { get; init; }
}
