using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Client.Administration;

/// <summary>Joins subscriptions with their catalog entries. It sends no request per queue.</summary>
internal static class QueueCollector
{
    private static readonly string[] Kinds = CatalogKinds.NamesOf(static kind => kind.Listing is not null);

    public static async Task<QueueSummary> DescribeAsync(Admin admin, string name, CancellationToken cancellationToken)
    {
        var queue = await admin.DescribeSubscriptionAsync(name, cancellationToken).ConfigureAwait(false);
        var entries = await ListAsync(admin.Catalog, Kinds, cancellationToken).ConfigureAwait(false);
        return Summarize(queue, [.. entries[name]]);
    }

    public static async Task<IReadOnlyList<QueueSummary>> CollectAsync(Admin admin, CancellationToken cancellationToken)
    {
        var subscriptions = await admin.ListSubscriptionsAsync(cancellationToken).ConfigureAwait(false);
        var entries = await ListAsync(admin.Catalog, Kinds, cancellationToken).ConfigureAwait(false);
        var pushes = await admin.Push.ListAsync(cancellationToken).ConfigureAwait(false);
        var helpers = subscriptions.Select(static one => RedriveSubscription.NameOf(one.Name))
            .Concat(pushes.Where(IsSnsEndpoint).Select(static push => push.Subscription))
            .ToHashSet(StringComparer.Ordinal);
        return
        [
            .. subscriptions.Where(one => !helpers.Contains(one.Name) && !IsInternal(one.Name))
                .Select(one => Summarize(one, [.. entries[one.Name]]))
                .OrderBy(static queue => queue.VirtualHost, StringComparer.Ordinal)
                .ThenBy(static queue => queue.Name, StringComparer.Ordinal),
        ];
    }

    public static async Task<IReadOnlyDictionary<string, QueueName>> CollectNamesAsync(
        CatalogAdmin catalog, CancellationToken cancellationToken)
    {
        var kinds = CatalogKinds.NamesOf(static kind => kind.Listing?.ReadName is not null);
        var names = new Dictionary<string, QueueName>(StringComparer.Ordinal);
        foreach (var entries in await ListAsync(catalog, kinds, cancellationToken).ConfigureAwait(false))
        {
            if (FindName(entries) is { } name && name.Name != entries.Key)
            {
                names[entries.Key] = name;
            }
        }

        return names;
    }

    /// <summary>Whether a subscription's name shows that it serves a feature, and is nobody's queue.</summary>
    public static bool IsInternal(string name) =>
        SnapshotNames.Parse(name) is not null || RouteTopics.IsDelayed(name) || GroupLetters.IsTracker(name);

    private static async Task<ILookup<string, CatalogEntry>> ListAsync(
        CatalogAdmin catalog, string[] kinds, CancellationToken cancellationToken)
    {
        var lists = kinds.Select(kind => catalog.ListAsync(kind, cancellationToken));
        return (await Task.WhenAll(lists).ConfigureAwait(false))
            .SelectMany(static list => list)
            .ToLookup(
                static entry => entry.Key.Kind == BindingDefinition.Kind ? entry.OwnerSubscription : entry.Key.Resource,
                StringComparer.Ordinal);
    }

    private static bool IsSnsEndpoint(PushDescription push) =>
        push.Subscription.StartsWith("sns.", StringComparison.Ordinal)
        && push.Options.ForwardHeaders is ["x-amz-sns-*"];

    private static QueueName? FindName(IEnumerable<CatalogEntry> entries) =>
        entries.Select(NameIn).FirstOrDefault(static name => name is not null);

    private static QueueName? NameIn(CatalogEntry entry) => CatalogKinds.Of(entry).Listing?.ReadName?.Invoke(entry);

    private static QueueSummary Summarize(SubscriptionDescription queue, CatalogEntry[] entries)
    {
        var name = QueueNames.Parse(queue.Name) ?? FindName(entries) ?? new(queue.Name);
        var isStreamGroup = queue.Name != queue.Topic && queue.Topic == QueueNames.Of(name.VirtualHost);
        var protocol = entries.Select(static entry => CatalogKinds.Of(entry).Listing?.Protocol)
            .OfType<string>()
            .Select(Enum.Parse<QueueProtocol>)
            .FirstOrDefault(isStreamGroup ? QueueProtocol.Redis : QueueProtocol.Native);
        var attached = entries.Count(static entry =>
            entry.Key.Kind == Attachment.Kind && Attachment.Of(entry).Role != AttachmentRole.Owner);
        var depth = new QueueDepth(
            queue.Partitions.Sum(static one => one.Ready),
            queue.Partitions.Sum(static one => one.Delayed),
            queue.Partitions.Sum(static one => one.Retrying),
            queue.Partitions.Sum(static one => one.InFlight),
            Math.Max(attached, queue.Consumers))
        {
            Uninspected = queue.Partitions.Sum(static partition => partition.Uninspected),
            Parked = queue.Partitions.Sum(static partition => partition.Parked),
        };
        return new(name.Name, name.VirtualHost, queue.Name, protocol, queue.Topic, depth, queue.DeadLetters)
        {
            IsPaused = queue.IsPaused,
            Unanswered = queue.Unanswered,
            Partitions = queue.Partitions,
        };
    }
}
