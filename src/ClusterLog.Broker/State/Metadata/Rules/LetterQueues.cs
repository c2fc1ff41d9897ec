using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Finds where a subscription's dead letters wait. Every view of dead letters starts here. Pure.</summary>
internal static class LetterQueues
{
    private static readonly string[] QueueKinds = CatalogKinds.NamesOf(kind => kind.Restore == RestoreScope.Queue);

    /// <summary>
    /// The queues behind its dead-letter exchange by topic, if it has one, and then its dead-letter topic. Empty if it
    /// has no such topic, or that was deleted.
    /// </summary>
    public static IReadOnlyList<LetterQueue> Of(MetadataSnapshot snapshot, SubscriptionInfo source)
    {
        var topic = source.Settings.DeadLetterTopic;
        if (Find(snapshot, source, topic, IsQueue(snapshot, topic) ? topic : null) is not { } own)
        {
            return [];
        }

        if (!IsBuffer(snapshot, topic))
        {
            return [own];
        }

        var route = DeadLetterRoute.Of(snapshot.Catalog.Find(DeadLetterRoute.KeyOf(topic)));
        var routed = (route is null ? [] : Destinations(snapshot.Catalog, route))
            .Select(name => snapshot.Subscriptions.GetValueOrDefault(QueueNames.Of(name, route!.VirtualHost)))
            .Select(queue => queue is null ? null : Find(snapshot, source, queue.Topic, queue.Name))
            .OfType<LetterQueue>()
            .DistinctBy(static one => one.Partition.Topic)
            .OrderBy(static one => one.Partition.Topic, StringComparer.Ordinal);
        return [.. routed, own with { IsBuffer = true }];
    }

    /// <summary>
    /// Where a group's letters wait. Members can write them to any partition of its dead-letter topic.
    /// </summary>
    public static LetterQueue OfGroup(string group, PartitionInfo partition) =>
        new(partition, null, partition.FindServed(RedriveSubscription.NameOf(GroupLetters.QueueOf(group))));

    /// <summary>
    /// The mirror that keeps a subscription's letters from being redriven or purged: all of its topics are mirrors, or
    /// all that hold its letters. Null if there is none.
    /// </summary>
    public static PartitionInfo? FindMirror(MetadataSnapshot snapshot, SubscriptionInfo source) =>
        FirstIfAllMirrors(snapshot.TopicsOf(source).Select(static topic => topic.Partitions[0]))
        ?? FirstIfAllMirrors(Of(snapshot, source).Where(static one => !one.IsBuffer).Select(one => one.Partition));

    /// <summary>Null if there is no partition, or one that is not a mirror.</summary>
    public static PartitionInfo? FirstIfAllMirrors(IEnumerable<PartitionInfo> partitions) =>
        partitions.ToList() is [var first, ..] all && all.TrueForAll(static one => one.Config.IsReadOnly)
            ? first
            : null;

    /// <summary>
    /// Whether a subscription only holds letters on their way to an exchange, and is no user's queue.
    /// </summary>
    public static bool IsBuffer(MetadataSnapshot snapshot, string subscription) =>
        subscription.Contains(DeadLetterRoute.BufferMarker, StringComparison.Ordinal)
        && snapshot.Catalog.Find(DeadLetterRoute.KeyOf(subscription)) is not null;

    /// <summary>Whether a queue's dead records are delivered again, because their letters have no topic.</summary>
    public static bool ReturnsDead(MetadataSnapshot snapshot, SubscriptionInfo queue)
    {
        var settings = queue.Settings;
        if (settings.DeadLetterTopic.Length == 0)
        {
            return !settings.AwaitsLetterTopic;
        }

        // A discarded record would die again without any worker, in a loop. A retired queue delivers nothing.
        return settings is { RetriesWithoutLetterTopic: true, Policy.DeadLettersDiscards: not true, IsRetired: false }
            && !snapshot.Topics.ContainsKey(settings.DeadLetterTopic);
    }

    /// <summary>
    /// Whether a queue's dead records stay in it until it has a dead-letter topic. A mirror's are its source's.
    /// </summary>
    public static bool ParksDead(MetadataSnapshot snapshot, SubscriptionInfo queue) =>
        !snapshot.Topics.ContainsKey(queue.Settings.DeadLetterTopic)
        && !ReturnsDead(snapshot, queue)
        && !snapshot.TopicsOf(queue).All(static topic => topic.Config.IsReadOnly);

    /// <summary>Whether a queue is retired, and sends its letters to an exchange.</summary>
    public static bool IsRetiredWithBuffer(MetadataSnapshot snapshot, string queue) =>
        snapshot.Subscriptions.GetValueOrDefault(queue) is { Settings.IsRetired: true } retired
        && IsBuffer(snapshot, retired.Settings.DeadLetterTopic);

    /// <summary>
    /// Whether the subscription that is named like a topic was made as its queue: together with it, by a gateway, or on
    /// a topic that deletes acknowledged records. Any other only watches the letters.
    /// </summary>
    private static bool IsQueue(MetadataSnapshot snapshot, string topic) =>
        snapshot.FindPartition(topic, 0)?.Config.DeletesAcked == true
        || Array.Exists(
            QueueKinds, kind => snapshot.Catalog.Find(new(kind, AclResourceType.Subscription, topic)) is not null);

    private static LetterQueue? Find(MetadataSnapshot snapshot, SubscriptionInfo source, string topic, string? queue)
    {
        if (snapshot.FindPartition(topic, 0) is not { } partition)
        {
            return null;
        }

        // A subscription that skips records is done with letters that nobody has consumed.
        var reader = queue is null ? null : partition.FindServed(queue);
        var consumed = reader is { Filter: null } && reader.StartOf(partition) == 0 ? reader : null;
        return new(partition, consumed, partition.FindServed(RedriveSubscription.NameOf(source.Name)));
    }

    private static List<string> Destinations(CatalogSnapshot catalog, DeadLetterRoute route)
    {
        var (exchanges, router) = (ExchangeTable.Of(catalog), new ExchangeRouter());
        return route switch
        {
            { Exchange: null } => [],
            { RoutingKey: null } => router.Reach(exchanges, route.VirtualHost, route.Exchange),

            // Headers that match every binding, and then none, which leads to the alternate exchanges.
            _ =>
            [
                .. router.Route(exchanges, route.VirtualHost, route.Exchange, [route.RoutingKey], AnyHeaders.Instance),
                .. new ExchangeRouter().Route(exchanges, route.VirtualHost, route.Exchange, [route.RoutingKey], null),
            ],
        };
    }

    private sealed class AnyHeaders : IRoutedMessage
    {
        public static AnyHeaders Instance { get; } = new();

        public bool IsWildcard => true;

        public long Nonce => 0;

        public bool Has(string name, char type, ReadOnlyMemory<byte> value) => true;

        public ReadOnlyMemory<byte> HeaderText(string name) => default;

        public ReadOnlyMemory<byte> PropertyText(string name) => default;
    }
}

/// <summary>A partition with dead letters. A letter waits until one of the two subscriptions is done with it.</summary>
/// <param name="Partition">For a subscription the first of its topic, which takes all its letters.</param>
/// <param name="Queue">The subscription from which users consume the letters; null if the topic is no queue.</param>
/// <param name="Progress">The source's <see cref="RedriveSubscription"/>, if it has one here.</param>
internal sealed record LetterQueue(PartitionInfo Partition, SubscriptionInfo? Queue, SubscriptionInfo? Progress)
{
    /// <summary>Whether brokers forward its records to an exchange. None of them counts as a letter.</summary>
    public bool IsBuffer { get; init; }
}
