using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Schemas;

/// <summary>The registry's content, or a part of it. Metadata snapshots and backups store this format.</summary>
/// <param name="NextId">The lowest id that the registry may still assign.</param>
/// <param name="ForgottenUpTo">
/// Any id up to this one may have been deleted, even if it is not listed as retired.
/// </param>
/// <param name="Schemas">Each after those that it references.</param>
/// <param name="Versions">In the order of their schemas.</param>
/// <param name="Retired">The id and GUID of permanently deleted schemas.</param>
[WireRecord]
internal sealed partial record SchemaArchive(
    long NextId,
    int ForgottenUpTo,
    IReadOnlyList<PackedSchema> Schemas,
    IReadOnlyList<ArchivedVersion> Versions,
    IReadOnlyList<SchemaSettings> Settings,
    IReadOnlyList<KeyValuePair<int, Guid>> Retired)
{
    public static SchemaArchive Empty { get; } = new(1, 0, [], [], [], []);
}

/// <summary>A schema as brokers store it.</summary>
/// <param name="Dependencies">The GUID of each reference's schema.</param>
/// <param name="Body">The text and then the metadata, as UTF-8 in one Zstandard frame.</param>
[WireRecord]
internal sealed partial record PackedSchema(
    int Id,
    Guid Guid,
    SchemaFormat Format,
    IReadOnlyList<SchemaReference> References,
    IReadOnlyList<Guid> Dependencies,
    int TextBytes,
    int MetadataBytes,
    ReadOnlyMemory<byte> Body)
{
    /// <summary>The GUID that it had in the registry from which it was imported, if that differs.</summary>
    [WireOptional]
    public Guid ImportedGuid { get; init; }
}

/// <summary>A subject's version in an archive.</summary>
[WireRecord]
internal sealed partial record ArchivedVersion(string Subject, int Version, int Id, bool IsDeleted);
