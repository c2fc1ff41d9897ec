using System.Text.Json;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>A logical type whose values have a readable JSON form.</summary>
internal abstract record AvroLogicalType
{
    /// <summary>The kind of JSON value of the readable form.</summary>
    public virtual JsonValueKind Shape => JsonValueKind.String;

    /// <summary>Returns null for an unknown or invalid logical type, which the specification says to ignore.</summary>
    public static AvroLogicalType? Find(AvroType type, AvroAttributes attributes) =>
        (type.Kind, attributes.FindString("logicalType")) switch
        {
            (AvroKind.Bytes or AvroKind.Fixed, "decimal") => AvroDecimal.Create(type, attributes),
            (AvroKind.Fixed, "uuid") when type.Size == AvroUuid.Size => new AvroUuid(),
            (AvroKind.Int or AvroKind.Long, { } name) => AvroTime.Find(type.Kind, name),
            _ => null,
        };
}
