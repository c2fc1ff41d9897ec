using System.Text;
using System.Text.Json;
using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Aws.Resources;

/// <summary>The value of a catalog entry for a queue, topic, subscription or move task, stored as JSON.</summary>
internal sealed record Definition(string Name, Dictionary<string, string> Attributes, Dictionary<string, string> Tags)
{
    private const int BytesMax = 32 << 10;

    private static readonly JsonSerializerOptions Format = new()
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Encoder = JsonText.WriterOptions.Encoder,
    };

    public static Definition Of(CatalogEntry entry) => JsonSerializer.Deserialize<Definition>(entry.Value.Span, Format) ?? throw new JsonException();

    public string Get(string attribute, string fallback = "") => Attributes.GetValueOrDefault(attribute) ?? fallback;

    public Definition With(Dictionary<string, string> changes) => this with { Attributes = changes.UnionBy(Attributes, static one => one.Key).ToDictionary() };

    public byte[] Encode() =>
        Attributes.Concat(Tags).Any(static one => !MessageText.IsValid(Encoding.UTF8.GetBytes(one.Key + one.Value)))
            ? throw AwsException.Invalid("Attributes and tags can only have characters that XML allows.")
        : JsonSerializer.SerializeToUtf8Bytes(this, Format) is { Length: <= BytesMax } json ? json
        : throw AwsException.Invalid($"Attributes and tags can have at most {BytesMax} bytes together.");

    /// <summary>Fails with CatalogConflict if the entry has changed since it was read.</summary>
    public CatalogChange Replace(CatalogEntry entry) => CatalogChange.Put(entry with { Value = Encode() }, entry.Version);
}
