using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>The limits of Protobuf schemas besides <see cref="SchemaLimits"/>.</summary>
internal static class ProtobufLimits
{
    /// <summary>The most characters of a full name or a number.</summary>
    public const int NameLengthMax = 1024;

    /// <summary>The most parts of a full name. Resolving a name tries each enclosing scope.</summary>
    public const int NamePartsMax = 64;

    /// <summary>The most characters of all full names that a schema and its references declare and use.</summary>
    public const int NameCharsTotalMax = 16 * 1024 * 1024;

    /// <summary>The most fields that one compatibility check visits. A message can be paired with many.</summary>
    public const int ComparedFieldsMax = 4_000_000;
}
