using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Schemas;

/// <summary>One version of a subject, with its schema.</summary>
/// <param name="Subject">The subject. If the request named an alias, this is the alias's target.</param>
/// <param name="Version">From 1.</param>
/// <param name="Id">The schema's id, which records carry. It never stands for another schema.</param>
/// <param name="Guid">Derived from the content, or imported. A record can carry it in a header instead of the id.</param>
/// <param name="Schema">In a listing without definitions, it has only the format.</param>
[WireRecord]
public sealed partial record SubjectVersion(string Subject, int Version, int Id, Guid Guid, SchemaDefinition Schema)
{
    /// <summary>Stands for a subject's newest version that is not deleted.</summary>
    public const int Latest = -1;

    /// <summary>Whether the version is soft-deleted. Its id still resolves.</summary>
    [WireField]
    public bool IsDeleted { get; init; }
}
