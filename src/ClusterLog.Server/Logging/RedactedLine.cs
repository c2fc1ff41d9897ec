using System.Globalization;
using System.Text;
using ClusterLog.Protocol.Text;
using ClusterLog.Server.Configuration;
using Serilog.Core;
using Serilog.Events;
using Serilog.Parsing;

namespace ClusterLog.Server.Logging;

/// <summary>
/// Formats a log event for readers outside the organization. A reason or an exception's message can quote a record, as
/// that of a schema violation does. So such text stays only in events of the parts that never look into records.
/// </summary>
internal static class RedactedLine
{
    private const string Omitted = "[omitted]";
    private const int StackTraceLengthMax = 4000;

    /// <summary>The event ids of those parts. An event outside these ranges is redacted, also a new one.</summary>
    private static readonly (int First, int Last)[] BlindToRecords =
    [
        (3000, 3999), // Storage
        (4000, 4699), // Peers, clocks, tiering, metadata and joining
        (5000, 5199), // Shards, the broker's start and stop, and TLS
        (5310, 5319), // Fenced replicas
        (5850, 5999), // Moves, leaders and growth
        (6000, 6019), // The server process
        (9300, 9399), // Scheduled backups
    ];

    /// <summary>The properties that hold names and addresses.</summary>
    private static readonly HashSet<string> Names =
    [
        "Address", "Api", "Broker", "Client", "Connection", "Directory", "EndPoint", "Group", "Link", "Listener",
        "Partition", "Path", "Peer", "Queue", "Setting", "Subscription", "Tenant", "Topic", "User", "Version",
    ];

    /// <summary>One line, followed by the indented lines of an exception.</summary>
    public static string Of(LogEvent entry)
    {
        var id = FindEventId(entry);
        var keepsText = BlindToRecords.Any(range => range.First <= id && id <= range.Last);
        var category = Format(entry.Properties.GetValueOrDefault(Constants.SourceContextPropertyName));
        var line = new StringBuilder().Append(
            CultureInfo.InvariantCulture, $"{entry.Timestamp.UtcDateTime:O} {entry.Level} {category}[{id}] ");
        foreach (var token in entry.MessageTemplate.Tokens)
        {
            if (token is not PropertyToken { PropertyName: var name })
            {
                line.Append(PrintableText.Escape(token.ToString()!));
                continue;
            }

            var value = entry.Properties.GetValueOrDefault(name);
            var isNumber = value is ScalarValue { Value: ValueType };
            line.Append(keepsText || isNumber || Names.Contains(name) ? Clean(Format(value)) : Omitted);
        }

        line.Append('\n');
        for (var error = entry.Exception; error is not null; error = error.InnerException)
        {
            var message = keepsText ? Clean(error.Message) : Omitted;
            line.Append("  ").Append(error.GetType().FullName).Append(": ").Append(message).Append('\n');
            if (error.StackTrace is { } trace)
            {
                line.Append(PrintableText.EscapeIndented(trace[..Math.Min(trace.Length, StackTraceLengthMax)]));
            }
        }

        return line.ToString();
    }

    private static int FindEventId(LogEvent entry)
    {
        var fields = (entry.Properties.GetValueOrDefault("EventId") as StructureValue)?.Properties ?? [];
        var id = fields.FirstOrDefault(static field => field.Name == "Id")?.Value as ScalarValue;
        return id?.Value as int? ?? 0;
    }

    private static string Format(LogEventPropertyValue? value) =>
        value is ScalarValue { Value: string text } ? text : value?.ToString(null, CultureInfo.InvariantCulture) ?? "";

    private static string Clean(string text) => PrintableText.ForError(SecretText.Mask(text));
}
