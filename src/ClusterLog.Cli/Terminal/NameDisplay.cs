using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Naming;

namespace ClusterLog.Cli.Terminal;

/// <summary>
/// Shows queues under their given names in one invocation's output. Commands write stored names: text has them
/// replaced, and JSON gets a field such as <c>givenName</c> beside them. Records never pass through here.
/// </summary>
internal sealed class NameDisplay
{
    private static readonly string[] Fields = ["name", "topic", "subscription", "queue", "deleted", "resourceName"];

    public NameDisplay() => Translator = new(stored => QueueNames.IsPrefix(stored)
        ? Recorded?.Value.Values.FirstOrDefault(name => QueueNames.PrefixOf(name.VirtualHost) == stored)
        : Recorded?.Value.GetValueOrDefault(stored));

    public NameTranslator Translator { get; }

    /// <summary>The cluster's recorded names. They are read only if the output has a hash that was not typed.</summary>
    public Lazy<IReadOnlyDictionary<string, QueueName>>? Recorded { get; set; }

    /// <summary>Whether standard output is JSON.</summary>
    public bool IsJson { get; set; }

    /// <summary>Leaves standard output as it is, for file formats and for commands that write given names.</summary>
    public bool IsVerbatim { get; set; } = true;

    /// <summary>Translates text for standard output.</summary>
    public string Translate(string text) =>
        IsVerbatim || !QueueNames.MayBeIn(text) ? text : IsJson ? AddFields(text) : Translator.Show(text);

    /// <summary>The length that a table cell will have once the output is translated.</summary>
    public int LengthOf(string cell) => (IsVerbatim || IsJson ? cell : Translator.Show(cell)).Length;

    private string AddFields(string json)
    {
        var root = JsonNode.Parse(json);
        if (AddFields(root) == 0)
        {
            return json;
        }

        var options = new JsonSerializerOptions
        {
            WriteIndented = json.AsSpan().TrimEnd().Contains('\n'),
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        };
        return root!.ToJsonString(options) + "\n";
    }

    private int AddFields(JsonNode? node)
    {
        if (node is not JsonObject fields)
        {
            return (node as JsonArray)?.Sum(AddFields) ?? 0;
        }

        var added = fields.Sum(field => AddFields(field.Value));
        foreach (var field in Fields)
        {
            if (fields[field] is JsonValue value
                && value.TryGetValue(out string? stored)
                && Translator.Find(stored) is { } name)
            {
                var given = new JsonObject { ["name"] = name.Name, ["virtualHost"] = name.VirtualHost };
                fields.Insert(fields.IndexOf(field) + 1, NameTranslator.GivenField(field), given);
                added++;
            }
        }

        return added;
    }
}
