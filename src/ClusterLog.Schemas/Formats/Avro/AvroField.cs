using System.Text.Json;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>A field of a record. It does not change after parsing.</summary>
internal sealed class AvroField(string name, AvroType type)
{
    public string Name { get; } = name;

    public AvroType Type { get; } = type;

    public string? Doc { get; init; }

    /// <summary>The sort order, or null for ascending.</summary>
    public string? Order { get; init; }

    public string[] Aliases { get; init; } = [];

    public KeyValuePair<string, JsonElement>[] Properties { get; init; } = [];

    public JsonElement? Default { get; init; }

    /// <summary>
    /// Whether a reader can use <see cref="Default"/>. Other registries accept defaults that do not fit the type, such
    /// as null for a string, so schemas in use have them.
    /// </summary>
    public bool HasUsableDefault { get; set; }
}
