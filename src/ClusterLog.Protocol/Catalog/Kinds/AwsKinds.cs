using System.Text.Json;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Protocol.Catalog.Kinds;

/// <summary>The kinds of catalog entry of SQS and SNS.</summary>
internal static class AwsKinds
{
    public static CatalogKind[] All { get; } =
    [
        new(QueueNameEntry.SqsKind, Writers.QueueOwners, TenantCharge.Definition, RestoreScope.Queue,
            LinkScope.Queue, LinkLevel: 0, Secret: null, Hide: CatalogFilter.HideDeadLetterQueue,
            Audit: key => $"the SQS attributes of queue '{key.Resource}'",
            TopicClaim.Queue, ExportScope.Included, Listing: new("Sqs", QueueNameEntry.Read), Blocks: BlockForQueue),
        new(SnsTopicDefinition.Kind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Related, LinkLevel: 0, Secret: null, Hide: null, Audit: Topic,
            TopicClaim.None, ExportScope.Included, Listing: null, Blocks: null),
        new(SnsSubscriptionDefinition.Kind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Related, LinkLevel: 0, Secret: entry => !IsToQueue(entry),
            Hide: CatalogFilter.HideDeadLetterQueue, Audit: key => $"subscription {key.Name} of {Topic(key)}",
            TopicClaim.None, ExportScope.Included, Listing: null, Blocks: null),
        new(SnsSubscriptionDefinition.DetachedKind, Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.Related, LinkLevel: 0, Secret: null, Hide: null,
            Audit: key => $"the marker of detached subscription {key.Name} of {Topic(key)}",
            TopicClaim.None, ExportScope.None, Listing: null, Blocks: null),

        // Restored notifications were signed by the former brokers.
        new("sns.certificate", Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.None, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.None, Listing: null, Blocks: null),

        // A move task of release 0.2.0.
        new("sqs.move", Writers.QueueOwners, TenantCharge.Definition, RestoreScope.Never,
            LinkScope.None, LinkLevel: 0, Secret: null, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.None, Listing: null, Blocks: null),
    ];

    // A message group stays in one partition, but the same id in two groups could reach two.
    private static string? BlockForQueue(CatalogEntry entry, ResourceOperation operation)
    {
        if (operation != ResourceOperation.SpreadQueue || !SnsValue.IsFifo(entry.Key.Resource))
        {
            return null;
        }

        return FindAttribute(entry, "DeduplicationScope") == "messageGroup"
            ? null
            : "it is an SQS FIFO queue, which would deduplicate only within each message group. Set its "
                + "DeduplicationScope to messageGroup, or accept this with --force.";
    }

    private static string? FindAttribute(CatalogEntry queue, string name)
    {
        try
        {
            var value = JsonSerializer.Deserialize(queue.Value.Span, RouteJson.Default.SnsValue);
            return value?.Attributes?.GetValueOrDefault(name);
        }
        catch (JsonException)
        {
            // Any client with Alter on the queue can write the entry.
            return null;
        }
    }

    private static string Topic(CatalogKey key) =>
        $"SNS topic '{(key.Resource.Split('.', 2) is ["sns", var name] ? name : key.Resource)}'";

    private static bool IsToQueue(CatalogEntry subscription)
    {
        try
        {
            return SnsSubscriptionDefinition.Decode(subscription).Queue is not null;
        }
        catch (Exception error) when (error is JsonException or FormatException)
        {
            // A malformed entry routes nothing, but may still hold a URL.
            return false;
        }
    }
}
