using System.Globalization;
using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Output;

/// <summary>What has become of a record, for people.</summary>
internal static class WorkEventText
{
    /// <summary>An event a line.</summary>
    public static string Table(IReadOnlyList<WorkEvent> events, Palette palette)
    {
        var table = new TextTable("TIME", "EVENT", "WORKER", "DETAILS");
        foreach (var one in events)
        {
            table.Add(Time(one.At), NameOf(one.Kind), one.Worker ?? "-", Details(one));
        }

        var text = new StringBuilder();
        table.AppendTo(text, palette);
        return text.ToString();
    }

    private static string NameOf(WorkEventKind kind) => kind switch
    {
        WorkEventKind.Acked => "acknowledged",
        WorkEventKind.Redelivered => "redriven",
        WorkEventKind.DeadLettered => "dead-lettered",
        WorkEventKind.Sought => "replayed",
        _ => kind.ToString().ToLowerInvariant(),
    };

    private static string Details(WorkEvent one)
    {
        List<string> details = [];
        if (one.IsTooLate)
        {
            details.Add("ignored: the lease had ended");
        }

        if (one.Deliveries > 0)
        {
            details.Add($"delivery {one.Deliveries}");
        }

        if (one.Until is { } until)
        {
            var label = one.Kind is WorkEventKind.Leased or WorkEventKind.Extended ? "until" : "due at";
            details.Add($"{label} {Time(until)}");
        }

        if (one.Reason.Length > 0)
        {
            details.Add(one.Reason.ReplaceLineEndings(" "));
        }

        return string.Join("; ", details);
    }

    private static string Time(DateTimeOffset time) => time.UtcDateTime.ToString(RecordTime.Format, CultureInfo.InvariantCulture);
}
