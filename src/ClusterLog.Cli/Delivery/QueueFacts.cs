using System.Globalization;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Filters;
using StoredHeader = ClusterLog.Protocol.Batches.RecordHeader;

namespace ClusterLog.Cli.Delivery;

/// <summary>What the cluster reports about a queue or subscription.</summary>
internal sealed record QueueFacts(CommonFacts Common, SubscriptionDescription Subscription)
{
    private const string None = "none";

    /// <summary>The connections that receive from it; null if unknown, or if the brokers push its records.</summary>
    public int? Consumers { get; init; }

    /// <summary>Without a position: a record in flight, a retrying one and a delayed one, if there are any.</summary>
    public IReadOnlyList<UnfinishedRecord> Examples { get; init; } = [];

    /// <summary>Without a position: partitions whose ready records all wait for their keys.</summary>
    public IReadOnlyList<SubscriptionProgress> BlockedByKeys { get; init; } = [];

    /// <summary>About the record in question.</summary>
    public RecordFacts Record { get; init; } = new();

    public bool IsOrderedByKey => Setting(SubscriptionSetting.Order) == "key";

    /// <summary>The settings that select records, if they are set.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Filters =>
    [
        .. Subscription.Settings.Where(static setting =>
            setting is (SubscriptionSetting.Filter or SubscriptionSetting.RoutingKeys, not None)),
    ];

    public string? Setting(string name) => Subscription.Settings.FirstOrDefault(setting => setting.Key == name).Value;

    public SubscriptionProgress? ProgressOf(TopicPartition partition) => Subscription.Partitions
        .FirstOrDefault(progress => progress.Topic == partition.Topic && progress.Partition == partition.Partition);

    /// <summary>Whether the partition leases nothing more until a record is settled.</summary>
    public bool IsAtLeaseLimit(SubscriptionProgress progress) =>
        long.TryParse(Setting(SubscriptionSetting.InFlightMax), CultureInfo.InvariantCulture, out var limit)
        && limit > 0
        && progress.InFlight >= limit;

    /// <summary>Whether the current filters skip a record, decided by the code that the brokers use.</summary>
    public bool Rejects(ConsumedRecord record)
    {
        var filters = Filters.ToDictionary();
        var filter = RecordFilter.Parse(
            filters.GetValueOrDefault(SubscriptionSetting.RoutingKeys, ""),
            filters.GetValueOrDefault(SubscriptionSetting.Filter, ""));
        var headers = record.Headers.Select(static header => new StoredHeader(header.Name, header.Value));
        var stored = new BatchRecord(record.Offset.Value, 0, null, null, [.. headers]) { Delivery = record.Delivery };
        return filter?.Matches(stored) == false;
    }
}

/// <summary>What the cluster reports about one record of a subscription.</summary>
internal sealed record RecordFacts
{
    /// <summary>Null if it could not be read.</summary>
    public ConsumedRecord? Content { get; init; }

    /// <summary>Whether a read found that the offset holds no record.</summary>
    public bool IsAbsent { get; init; }

    /// <summary>Null if it could not be read, or is deleted.</summary>
    public IReadOnlyList<WorkEvent>? History { get; init; }

    /// <summary>Null if no peek lists it: it is finished, waits for its key, or is too far back.</summary>
    public UnfinishedRecord? State { get; init; }

    /// <summary>An earlier record of its key that is not finished.</summary>
    public UnfinishedRecord? Blocker { get; init; }

    /// <summary>The same in the partition that had its key before a growth.</summary>
    public UnfinishedRecord? ParentBlocker { get; init; }
}

/// <summary>A record as a peek lists it.</summary>
/// <param name="Position">Where it is stored.</param>
/// <param name="State">Its state.</param>
/// <param name="Until">When its lease ends or it is due; null if neither applies.</param>
internal sealed record UnfinishedRecord(RecordPosition Position, WorkState State, DateTimeOffset? Until)
{
    /// <summary>Names its holder and its failures. Empty if it was not read.</summary>
    public IReadOnlyList<WorkEvent> History { get; init; } = [];
}
