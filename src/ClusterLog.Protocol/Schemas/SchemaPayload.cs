using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Schemas;

/// <summary>A record's key or value in Confluent's wire format.</summary>
/// <param name="Data">The key or value.</param>
/// <param name="Header">
/// The value of the record's last <see cref="KeyHeader"/> or <see cref="ValueHeader"/>. If it is empty, the data starts
/// with the schema id.
/// </param>
[WireRecord]
public sealed partial record SchemaPayload(ReadOnlyMemory<byte> Data, ReadOnlyMemory<byte> Header = default)
{
    /// <summary>The header that identifies the schema of a record's key.</summary>
    public const string KeyHeader = "__key_schema_id";

    /// <summary>The header that identifies the schema of a record's value.</summary>
    public const string ValueHeader = "__value_schema_id";

    /// <summary>Whether it appears to name a schema. Other binary data can start with the same bytes.</summary>
    public bool HasSchemaId => SchemaFrame.TryRead(Data.Span, Header.Span, out _);
}
