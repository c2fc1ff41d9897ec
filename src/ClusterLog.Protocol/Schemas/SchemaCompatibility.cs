namespace ClusterLog.Protocol.Schemas;

/// <summary>The rule that a subject's new version must satisfy. Deleted versions do not count.</summary>
public enum SchemaCompatibility : byte
{
    /// <summary>Any valid schema is accepted.</summary>
    None = 0,

    /// <summary>The new schema can read data written with the latest version. The default.</summary>
    Backward = 1,

    /// <summary>The new schema can read data written with any version.</summary>
    BackwardTransitive = 2,

    /// <summary>The latest version can read data written with the new schema.</summary>
    Forward = 3,

    /// <summary>Every version can read data written with the new schema.</summary>
    ForwardTransitive = 4,

    /// <summary>Both <see cref="Backward"/> and <see cref="Forward"/>.</summary>
    Full = 5,

    /// <summary>Both <see cref="BackwardTransitive"/> and <see cref="ForwardTransitive"/>.</summary>
    FullTransitive = 6,
}
