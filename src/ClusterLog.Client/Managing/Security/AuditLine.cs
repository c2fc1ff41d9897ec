using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Managing;

/// <summary>A record of the audit topic.</summary>
/// <param name="Json">The whole event on one line, including fields that this version does not know.</param>
internal sealed record AuditLine(
    DateTimeOffset Time, string Principal, string Host, string Action, string Resource, string Outcome, string Detail, long Count, string Json)
{
    /// <summary>The name that the client gave itself. That of the HTTP API has its caller's address.</summary>
    public string Client { get; init; } = string.Empty;

    /// <summary>Null if the value is not an audit event.</summary>
    public static AuditLine? TryParse(ReadOnlyMemory<byte> value)
    {
        try
        {
            var json = JsonNode.Parse(value.Span);
            return json?["time"] is not { } time ? null : new(
                (DateTimeOffset)time, $"{json["principal"]}", $"{json["host"]}", $"{json["action"]}", $"{json["resource"]}",
                $"{json["outcome"]}", $"{json["detail"]}", (long?)json["count"] ?? 1, json.ToJsonString())
            {
                Client = $"{json["client"]}",
            };
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or FormatException or ArgumentException)
        {
            return null;
        }
    }

    public string ToText() => PrintableText.Escape(string.Create(
        CultureInfo.InvariantCulture,
        $"{Time.UtcDateTime:s}Z  {Outcome,-10}  {Principal}  {Host}  {Action}  {Resource}  {(Count > 1 ? $"({Count}x) " : "")}{Detail}")).TrimEnd() + "\n";
}
