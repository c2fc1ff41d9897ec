using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Schemas;

/// <summary>
/// The configuration of the registry or of one subject. Null means not set, or in an update, unchanged.
/// </summary>
[WireRecord]
public sealed partial record SchemaConfig
{
    /// <summary>The rule for new versions.</summary>
    [WireField]
    public SchemaCompatibility? Compatibility { get; init; }

    /// <summary>Whether registrations and lookups normalize the schema even if they do not ask for it.</summary>
    [WireField]
    public bool? Normalize { get; init; }

    /// <summary>
    /// Another subject that this one stands for, except in deletions and in its configuration and mode. An alias is
    /// followed once. In an update, an empty string removes it.
    /// </summary>
    [WireField]
    public string? Alias { get; init; }

    /// <summary>A JSON object with the REST API's fields that are stored and have no effect.</summary>
    [WireOptional]
    internal string? Hints { get; init; }

    internal static SchemaConfig Empty { get; } = new();
}
