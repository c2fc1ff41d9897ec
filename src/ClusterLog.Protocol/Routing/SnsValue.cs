using System.Text.Json;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Routing;

/// <summary>The JSON in the catalog entry of an SNS topic or subscription. Both have the topic's name.</summary>
internal sealed record SnsValue(
    string Name, IReadOnlyDictionary<string, string> Attributes, IReadOnlyDictionary<string, string> Tags)
{
    private static readonly JsonSerializerOptions Json = new()
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        TypeInfoResolver = RouteJson.Default,
        Encoder = JsonText.WriterOptions.Encoder,
    };

    public static SnsValue Decode(CatalogEntry entry)
    {
        var value = Parse(entry.Value.Span);
        return SnsTopicDefinition.ResourceOf(value.Name) == entry.Key.Resource
            ? value
            : throw new FormatException("its value names another SNS topic");
    }

    /// <summary>Kinesis's entries have the same form.</summary>
    public static SnsValue Parse(ReadOnlySpan<byte> json)
    {
        var value = JsonSerializer.Deserialize(json, RouteJson.TypeOf<SnsValue>(Json));
        return value is null || value.Attributes.Values.Concat(value.Tags.Values).Any(static text => text is null)
            ? throw new JsonException()
            : value;
    }

    public static bool IsFifo(string name) => name.EndsWith(".fifo", StringComparison.Ordinal);

    /// <summary>AWS's rule for the names of topics and queues.</summary>
    public static bool IsName(string name, int lengthMax) => name.Length <= lengthMax
        && (IsFifo(name) ? name[..^".fifo".Length] : name) is { Length: > 0 } stem
        && stem.All(static c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-');

    /// <summary>Whether responses, which are XML, can carry all of the texts.</summary>
    public static bool IsXmlText(IEnumerable<KeyValuePair<string, string>> pairs) => pairs
        .SelectMany(static pair => pair.Key + pair.Value)
        .All(static c => c is '\t' or '\n' or '\r' or (>= ' ' and < '\uFFFE'));

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, RouteJson.TypeOf<SnsValue>(Json));
}
