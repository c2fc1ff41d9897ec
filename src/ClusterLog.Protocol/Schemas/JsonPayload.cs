using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Schemas;

/// <summary>A JSON value to encode, and the schema for it: a subject's version, or an id.</summary>
/// <param name="Json">One JSON value in UTF-8.</param>
[WireRecord]
public sealed partial record JsonPayload(ReadOnlyMemory<byte> Json)
{
    /// <summary>The subject. Used if <see cref="SchemaId"/> is 0.</summary>
    [WireField]
    public string Subject { get; init; } = string.Empty;

    /// <summary>The subject's version. Default: the latest.</summary>
    [WireField]
    public int Version { get; init; } = SubjectVersion.Latest;

    /// <summary>The schema's id, or 0 to use <see cref="Subject"/>.</summary>
    [WireField]
    public int SchemaId { get; init; }

    /// <summary>The Protobuf message; null for the schema's first.</summary>
    [WireField]
    public string? MessageName { get; init; }
}
