namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>The conventions by which a JSON value stands for an Avro value.</summary>
internal enum AvroJsonForm
{
    /// <summary>What <see cref="AvroDecoder"/> writes, or the specification's JSON encoding.</summary>
    Value,

    /// <summary>A field's default: unions are not wrapped, and logical types have no form of their own.</summary>
    Default,
}
