using System.Buffers;
using System.Text.Json;

namespace ClusterLog.Broker.Controllers.Auditing;

/// <summary>Who did what, and with which outcome. Equal events are repeats.</summary>
internal sealed record AuditEvent(string Principal, string Host, string Client, string Action, string Resource, string Outcome, string Detail)
{
    /// <summary>The event as a line of the broker's log, without the parts that are empty.</summary>
    public string ToText(long count)
    {
        var resource = Resource == "user:" ? "of an unknown user" : Resource;
        var host = Host.Length == 0 ? "" : $" from {Host}";
        var result = Detail.Length == 0 ? Outcome
            : Detail.StartsWith($"{Outcome} with ", StringComparison.Ordinal) ? Detail
            : $"{Outcome}: {Detail}";
        return $"{Action} {resource} by {Principal}{host}: {result}{(count == 1 ? "" : $" ({count} times)")}";
    }

    /// <summary>The value of a record in the audit topic.</summary>
    public byte[] ToJson(DateTimeOffset time, int broker, long count)
    {
        var output = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(output);
        json.WriteStartObject();
        json.WriteString("time", time.UtcDateTime);
        json.WriteNumber("broker", broker);
        json.WriteString("principal", Principal);
        json.WriteString("host", Host);
        json.WriteString("client", Client);
        json.WriteString("action", Action);
        json.WriteString("resource", Resource);
        json.WriteString("outcome", Outcome);
        json.WriteString("detail", Detail);
        json.WriteNumber("count", count);
        json.WriteEndObject();
        json.Flush();
        return output.WrittenSpan.ToArray();
    }
}
