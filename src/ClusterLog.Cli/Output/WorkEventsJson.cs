using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Output;

/// <summary>What `subscription trace` writes: what has become of a record, in this order.</summary>
internal sealed record WorkEventsJson(string Name, int Partition, long Offset, IReadOnlyList<WorkEventJson> Events)
{
    /// <summary>Takes over what the client told.</summary>
    public static WorkEventsJson From(string name, TracedRecord record, IEnumerable<WorkEvent> events) => new(
        name,
        record.Partition,
        record.Offset.Value,
        [.. events.Select(static one => new WorkEventJson(
            one.At.UtcDateTime,
            NameOf(one.Kind),
            one.Worker,
            one.Deliveries,
            one.Until?.UtcDateTime,
            one.Reason,
            one.IsTooLate))]);

    // Released programs compare these values, so they differ from the names in the table.
    private static string NameOf(WorkEventKind kind) => kind switch
    {
        WorkEventKind.Acked => "done",
        WorkEventKind.Released => "given back",
        WorkEventKind.DeadLettered => "dead letter",
        WorkEventKind.Filtered => "not wanted",
        WorkEventKind.Sought => "work again",
        _ => kind.ToString().ToLowerInvariant(),
    };
}

/// <summary>One of these events.</summary>
internal sealed record WorkEventJson(
    DateTime At, string Event, string? Worker, int Deliveries, DateTime? Until, string Reason, bool IsTooLate);
