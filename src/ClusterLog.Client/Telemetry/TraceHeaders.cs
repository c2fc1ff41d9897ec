using System.Diagnostics;
using System.Text;
using ClusterLog.Protocol.Frames;

namespace ClusterLog.Client.Telemetry;

/// <summary>Carries a trace's context in the headers of records and with requests, as W3C's Trace Context has them.</summary>
internal static class TraceHeaders
{
    private const string Parent = "traceparent";
    private const string State = "tracestate";

    // What W3C has everybody carry along; more may be dropped.
    private const int StateLengthMax = 512;

    /// <summary>What goes with a request that an activity is the cause of; null where nobody would see it.</summary>
    public static TraceContext? ForRequest(Activity? activity) =>
        activity is { IdFormat: ActivityIdFormat.W3C, Recorded: true, Id: { } id }
            ? new(id, activity.TraceStateString is { Length: <= StateLengthMax } state ? state : string.Empty)
            : null;

    /// <summary>The headers with an activity's context and baggage; those with a context stay as they are.</summary>
    public static IReadOnlyList<RecordHeader>? With(IReadOnlyList<RecordHeader>? headers, Activity? activity)
    {
        if (activity is not { IdFormat: ActivityIdFormat.W3C, Id: { } id } || Find(headers, Parent) is not null)
        {
            return headers;
        }

        List<RecordHeader> added = [.. headers ?? [], new(Parent, Encoding.ASCII.GetBytes(id))];
        if (activity.TraceStateString is { Length: > 0 } state && Find(headers, State) is null)
        {
            added.Add(new(State, Encoding.ASCII.GetBytes(state)));
        }

        return BaggageHeader.AddTo(added, activity.Baggage);
    }

    /// <summary>The context that a record came with; none if it has none, or none that can be read.</summary>
    public static ActivityContext Read(in ConsumedRecord record) =>
        ActivityContext.TryParse(Find(record.Headers, Parent), Find(record.Headers, State), isRemote: true, out var context)
            ? context
            : default;

    public static string? Find(IReadOnlyList<RecordHeader>? headers, string name)
    {
        for (var i = 0; i < headers?.Count; i++)
        {
            if (headers[i].Name == name)
            {
                return headers[i].Value is { } value ? Encoding.ASCII.GetString(value.Span) : null;
            }
        }

        return null;
    }
}
