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

    /// <summary>
    /// The most pairs of declarations that share a block, in a schema and its references. The parser compares each
    /// pair. This allows one message of 10,000 fields, or 100 messages of 1,000.
    /// </summary>
    public const int DeclarationPairsMax = 52_000_000;
}
