using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Links.Schemas;

/// <summary>
/// The schema registry of a link's source. Listings include soft-deleted versions, and are empty for what does not
/// exist. A failed call throws <see cref="SourceException"/>, and a denied one
/// <see cref="UnauthorizedAccessException"/>. Thread safe.
/// </summary>
internal interface ISourceRegistry
{
    Task<IReadOnlyList<string>> ListSubjectsAsync(CancellationToken cancellationToken);

    Task<IReadOnlyList<(int Number, bool IsDeleted)>> ListVersionsAsync(
        string subject, CancellationToken cancellationToken);

    /// <summary>The versions that have the schema with this id.</summary>
    Task<IReadOnlyList<(string Subject, int Number)>> ListUsesAsync(int id, CancellationToken cancellationToken);

    /// <summary>Null if it does not exist.</summary>
    /// <exception cref="InvalidDataException">The version cannot be represented here.</exception>
    Task<SourceSchema?> ReadAsync(string subject, int number, CancellationToken cancellationToken);

    /// <summary>A subject's own configuration, which may be empty, or the registry's for an empty name.</summary>
    Task<SchemaConfig> ReadConfigAsync(string subject, CancellationToken cancellationToken);
}

/// <summary>A version at the source.</summary>
/// <param name="HasRules">Whether it has a rule set, which this cluster does not store.</param>
internal sealed record SourceSchema(SubjectVersion Version, bool HasRules = false);
