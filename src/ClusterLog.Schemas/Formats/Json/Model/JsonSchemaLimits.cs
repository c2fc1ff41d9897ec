namespace ClusterLog.Schemas.Formats.Json.Model;

/// <summary>The limits that only JSON Schema has. docs/protocols/schema-registry.md lists them.</summary>
internal static class JsonSchemaLimits
{
    /// <summary>The most subschemas of a schema and its references.</summary>
    public const int SubschemasMax = 100_000;

    /// <summary>The most subschemas with a URI of their own.</summary>
    public const int ResourcesMax = 10_000;

    /// <summary>The most characters of a resolved <c>$id</c> or <c>$ref</c>.</summary>
    public const int UriLengthMax = 2_048;

    /// <summary>The longest chain of <c>$ref</c>, <c>allOf</c> and the like that applies to one value.</summary>
    public const int ChainLengthMax = 128;

    /// <summary>The most subschemas that are being evaluated at once, over all levels of a payload.</summary>
    public const int EvaluationDepthMax = 1_000;

    /// <summary>The largest sum of <see cref="SchemaPattern.Size"/> in a schema and its references.</summary>
    public const int PatternSizeMax = 500_000;

    /// <summary>The most characters of a pattern.</summary>
    public const int PatternLengthMax = 8_192;

    /// <summary>The most characters of a number that a rule examines.</summary>
    public const int NumberLengthMax = 1_000;

    /// <summary>The most steps of one compatibility check.</summary>
    public const int CompatibilityStepsMax = 4_000_000;
}
