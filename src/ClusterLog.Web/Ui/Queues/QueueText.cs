using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Web.Queues;
using ClusterLog.Web.Ui.Controls;

namespace ClusterLog.Web.Ui.Queues;

/// <summary>Labels for a queue's figures and events.</summary>
internal static class QueueText
{
    public static string Age(QueueFigures figures) => figures.Depth == 0 ? Format.Unknown : Format.Duration(figures.OldestAge);

    public static string TimeToDrain(QueueFigures figures) =>
        figures.Depth == 0 ? "Empty" : figures.TimeToDrain is { } time ? Format.Duration(time) : "No progress";

    /// <summary>An event's label, and the CSS class of its color.</summary>
    public static (string Label, string Tone) Of(WorkEvent one) => one.Kind switch
    {
        _ when one.IsTooLate => ($"{one.Kind} after the lease ended, without effect", ""),
        WorkEventKind.Appended => ("Produced", ""),
        WorkEventKind.Leased => ($"Leased, delivery {one.Deliveries}", "info"),
        WorkEventKind.Extended => ("Lease extended", "info"),
        WorkEventKind.Expired => ("Lease expired", "warn"),
        WorkEventKind.Acked => ("Done", "ok"),
        WorkEventKind.Failed or WorkEventKind.Rejected => ($"{one.Kind}", "warn"),
        WorkEventKind.DeadLettered => ("Dead-lettered", "bad"),
        WorkEventKind.Redelivered => ("Redriven", "info"),
        WorkEventKind.Filtered => ("Filtered out", ""),
        WorkEventKind.Sought => ("Requeued by a seek", "info"),
        _ => ($"{one.Kind}", ""),
    };
}
