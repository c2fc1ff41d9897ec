using OpenTelemetry;
using OpenTelemetry.Context;

namespace ClusterLog.Client.Hosting;

/// <summary>The baggage that OpenTelemetry keeps beside that of activities.</summary>
internal static class TelemetryBaggage
{
    /// <summary>
    /// Check this before any other member. Handlers also run in a program that is deployed without OpenTelemetry.
    /// </summary>
    public static bool IsAvailable { get; } = Type.GetType("OpenTelemetry.Baggage, OpenTelemetry.Api") is not null;

    /// <summary>Null if there is none.</summary>
    public static IEnumerable<KeyValuePair<string, string?>>? Read() => Baggage.Current.Count == 0
        ? null
        : Baggage.Current.GetBaggage().Select(static member => KeyValuePair.Create(member.Key, (string?)member.Value));

    public static void Set(Dictionary<string, string> members) => Baggage.Current = Baggage.Create(members);

    /// <summary>The baggage is in a mutable holder, which all handlers would inherit from the host's start.</summary>
    public static void Detach()
    {
        _ = Baggage.Current;
        RuntimeContext.SetValue("otel.baggage", value: null);
    }
}
