using ClusterLog.Client;

namespace ClusterLog.Cli.Output;

/// <summary>What `subscription pending` and `subscription claim` write.</summary>
internal sealed record PendingListJson(string Name, IReadOnlyList<PendingRecordJson> Records);

internal sealed record PendingRecordJson(
    string Topic,
    int Partition,
    long Offset,
    string Consumer,
    int Deliveries,
    DateTime DeliveredAt,
    double IdleSeconds,
    bool IsGone)
{
    public static PendingRecordJson From(PendingRecord record) => new(
        record.Partition.Topic,
        record.Partition.Partition,
        record.Offset.Value,
        record.Consumer,
        record.Deliveries,
        record.DeliveredAt.UtcDateTime,
        record.Idle.TotalSeconds,
        record.IsGone);
}

/// <summary>What `subscription consumers` writes.</summary>
internal sealed record NamedConsumerListJson(string Name, IReadOnlyList<NamedConsumerJson> Consumers);

internal sealed record NamedConsumerJson(string Consumer, long Pending, double IdleSeconds);

/// <summary>What `subscription ack` and `subscription delete-consumer` write.</summary>
/// <param name="Removed">How many records stopped being pending.</param>
internal sealed record PendingRemovedJson(string Name, long Removed);
