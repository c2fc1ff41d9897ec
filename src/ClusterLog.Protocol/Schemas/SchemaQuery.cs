using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Schemas;

/// <summary>Selects versions of subjects. They must match all properties that are set.</summary>
[WireRecord]
public sealed partial record SchemaQuery
{
    /// <summary>
    /// Only this subject. It is an error if it has no versions, or only deleted ones that are excluded.
    /// </summary>
    [WireField]
    public string? Subject { get; init; }

    /// <summary>Only subjects that start with this.</summary>
    [WireField]
    public string SubjectPrefix { get; init; } = string.Empty;

    /// <summary>Only versions with this schema id. It is an error if the id is unknown.</summary>
    [WireField]
    public int? Id { get; init; }

    /// <summary>Whether to list soft-deleted versions.</summary>
    [WireField]
    public DeletedSchemas Deleted { get; init; }

    /// <summary>One version per subject: the newest that is not deleted, or else the newest.</summary>
    [WireField]
    public bool LatestOnly { get; init; }

    /// <summary>Whether to return each schema's text, references and metadata.</summary>
    [WireField]
    public bool IncludeDefinitions { get; init; }

    /// <summary>The number of matches to skip.</summary>
    [WireField]
    public int Offset { get; init; }

    /// <summary>The most matches to return; null or negative for all.</summary>
    [WireField]
    public int? Limit { get; init; }
}
