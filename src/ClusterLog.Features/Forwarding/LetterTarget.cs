using System.Text.Json;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Features.Forwarding;

/// <summary>
/// A queue behind a dead-letter exchange, with the declared arguments that apply to each of its records.
/// </summary>
internal sealed record LetterTarget(string Queue, PartitionInfo Partition, long MaxPriority, long? MessageTtl)
{
    /// <summary>Its <c>x-queue-type</c>, if that is known.</summary>
    public string? Type { get; init; }

    /// <summary>Whether its messages expire and are then dead-lettered, as in a retry queue.</summary>
    public bool PassesOn { get; init; }

    /// <summary>Whether it is deleted when its consumers leave.</summary>
    public bool IsTemporary { get; init; }

    /// <summary>Also finds a queue that is being restored, whose messages must wait and not be dropped.</summary>
    public static LetterTarget? Find(MetadataSnapshot snapshot, string queue) =>
        snapshot.Subscriptions.GetValueOrDefault(queue) is { } subscription
        && snapshot.FindPlaced(subscription.Topic, 0) is { } partition
            ? Of(subscription, partition, snapshot.Catalog)
            : null;

    public static LetterTarget Of(SubscriptionInfo queue, PartitionInfo partition, CatalogSnapshot catalog)
    {
        var declared = FindArguments(queue.Name, catalog);
        return new(queue.Name, partition, declared?.MaxPriority ?? 0, declared?.MessageTtl)
        {
            Type = declared?.Type,
            PassesOn = queue.Settings.Policy is { DeadLettersDiscards: true } policy
                && (policy.TtlMs > 0 || declared?.MessageTtl is not null),
            IsTemporary = declared is { Exclusive: true } or { AutoDelete: true },
        };
    }

    private static Arguments? FindArguments(string queue, CatalogSnapshot catalog)
    {
        try
        {
            return catalog.Find(AmqpValues.QueueKeyOf(queue)) is { } entry
                ? JsonSerializer.Deserialize<Arguments>(entry.Value.Span, JsonSerializerOptions.Web)
                : null;
        }
        catch (JsonException)
        {
            // The gateway, too, treats a queue with a malformed definition as one without arguments.
            return null;
        }
    }

    internal sealed record Arguments(long MaxPriority, long? MessageTtl, bool Exclusive, bool AutoDelete, string? Type);
}
