namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>The types of the Avro specification. An <c>error</c> is a record.</summary>
internal enum AvroKind
{
    Null,
    Boolean,
    Int,
    Long,
    Float,
    Double,
    Bytes,
    String,
    Record,
    Enum,
    Fixed,
    Array,
    Map,
    Union,
}
