using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Links.Schemas;

/// <summary>A subject at the source.</summary>
internal sealed class ScannedSubject
{
    public Dictionary<int, ScannedVersion> Versions { get; } = [];

    /// <summary>Null if it is unknown.</summary>
    public SchemaConfig? Config { get; set; }

    public bool IsDenied { get; set; }
}

/// <summary>A version at the source.</summary>
internal sealed class ScannedVersion(int id)
{
    public int Id => id;

    public bool IsDeleted { get; set; }

    public bool HasRules { get; init; }

    /// <summary>Its content, until it is stored here or refused.</summary>
    public SubjectVersion? Unstored { get; set; }

    /// <summary>Why this cluster does not have it as the source does.</summary>
    public string? Problem { get; set; }
}
