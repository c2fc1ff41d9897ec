namespace ClusterLog.Protocol.Schemas;

/// <summary>The limits that all formats share. docs/reference/limits.md lists them.</summary>
internal static class SchemaLimits
{
    /// <summary>The most UTF-8 bytes of one schema.</summary>
    public const int SchemaBytesMax = 2 * 1024 * 1024;

    /// <summary>The most bytes of a schema together with all that it references.</summary>
    public const int ResolvedBytesMax = 8 * 1024 * 1024;

    /// <summary>The most tokens of a schema in a request, with its references. Stored schemas may have more.</summary>
    public const int TokensMax = 150_000;

    /// <summary>The same for Avro, whose tokens take less memory.</summary>
    public const int AvroTokensMax = 500_000;

    /// <summary>The most schemas that one schema references, directly or not.</summary>
    public const int ReferencesMax = 1_000;

    /// <summary>The longest chain of references.</summary>
    public const int ReferenceDepthMax = 32;

    /// <summary>The deepest nesting of brackets and braces in a schema's text.</summary>
    public const int SchemaDepthMax = 128;

    /// <summary>The deepest nesting of records, messages, arrays and maps in a payload.</summary>
    public const int PayloadDepthMax = 100;

    /// <summary>The most bytes of JSON that one payload decodes to.</summary>
    public const int DecodedBytesMax = 64 * 1024 * 1024;

    /// <summary>The most reasons that one compatibility check returns.</summary>
    public const int ProblemsMax = 20;

    /// <summary>The most time for matching the JSON Schema patterns of one payload.</summary>
    public static readonly TimeSpan PatternTimeMax = TimeSpan.FromMilliseconds(250);
}
