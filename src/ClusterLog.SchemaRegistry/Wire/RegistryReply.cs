using System.Text.Json.Nodes;

namespace ClusterLog.SchemaRegistry.Wire;

/// <summary>The body of a successful response. Exactly one property is set.</summary>
internal readonly record struct RegistryReply
{
    public JsonNode? Json { get; init; }

    /// <summary>A schema's text, which is sent as it is.</summary>
    public string? Text { get; init; }

    /// <summary>The items of an array that may be too large to hold in memory.</summary>
    public IAsyncEnumerable<JsonNode>? Items { get; init; }

    public static implicit operator RegistryReply(JsonNode json) => new() { Json = json };
}
