using System.Text.Json;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Protocol.Routing;

/// <summary>What the catalog holds about a Kinesis stream or one of its consumers.</summary>
/// <param name="Stream">The topic.</param>
/// <param name="Consumer">Null for the stream itself.</param>
internal sealed record KinesisDefinition(
    string Stream,
    string? Consumer,
    IReadOnlyDictionary<string, string> Attributes,
    IReadOnlyDictionary<string, string> Tags)
{
    public const int ConsumersMax = 50;
    public const string StreamKind = "kinesis.stream";
    public const string ConsumerKind = "kinesis.consumer";

    /// <summary>
    /// The number of partitions that the topic had when a Kinesis client first wrote or read it, in decimal. Only
    /// brokers put it.
    /// </summary>
    public const string ShardsKind = "kinesis.shards";

    /// <summary>Null if the entry is of another kind, or malformed.</summary>
    public static KinesisDefinition? Of(CatalogEntry entry)
    {
        try
        {
            var key = entry.Key;
            return key.Kind is StreamKind or ConsumerKind && SnsValue.Parse(entry.Value.Span) is var value
                ? new(key.Resource, key.Kind == ConsumerKind ? key.Name : null, value.Attributes, value.Tags)
                : null;
        }
        catch (JsonException)
        {
            // A native client can write any value.
            return null;
        }
    }
}
