namespace ClusterLog.Protocol.Schemas;

/// <summary>The language of a schema.</summary>
public enum SchemaFormat : byte
{
    /// <summary>Apache Avro.</summary>
    Avro = 0,

    /// <summary>Protocol Buffers, as the text of a .proto file or as a base64 file descriptor.</summary>
    Protobuf = 1,

    /// <summary>JSON Schema.</summary>
    Json = 2,
}
