using System.Buffers;
using System.Text.Json;

namespace ClusterLog.Broker.Controllers.Auditing;

/// <summary>Who did what, and with which outcome. Equal events are repeats.</summary>
internal sealed record AuditEvent(string Principal, string Host, string Client, string Action, string Resource, string Outcome, string Detail)
{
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
