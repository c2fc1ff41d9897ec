using ClusterLog.Client;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Links.Schemas;

/// <summary>The registry of a ClusterLog source. It needs only Read on the subjects or their topics.</summary>
internal sealed class NativeRegistry(Func<SchemaAdmin> schemas) : ISourceRegistry
{
    public Task<IReadOnlyList<string>> ListSubjectsAsync(CancellationToken cancellationToken) =>
        CallAsync(admin => admin.ListSubjectsAsync(null, DeletedSchemas.Include, cancellationToken), []);

    public async Task<IReadOnlyList<(int Number, bool IsDeleted)>> ListVersionsAsync(
        string subject, CancellationToken cancellationToken)
    {
        // An alias is answered with its target's versions.
        var versions = await ListAsync(new() { Subject = subject }, cancellationToken);
        return [.. versions.Where(one => one.Subject == subject).Select(static one => (one.Version, one.IsDeleted))];
    }

    public async Task<IReadOnlyList<(string Subject, int Number)>> ListUsesAsync(
        int id, CancellationToken cancellationToken) =>
        [.. (await ListAsync(new() { Id = id }, cancellationToken)).Select(static one => (one.Subject, one.Version))];

    public Task<SourceSchema?> ReadAsync(string subject, int number, CancellationToken cancellationToken) =>
        CallAsync<SourceSchema?>(
            async admin => new(await admin.GetVersionAsync(subject, number, true, null, cancellationToken)), null);

    public Task<SchemaConfig> ReadConfigAsync(string subject, CancellationToken cancellationToken) => CallAsync(
        admin => admin.GetConfigAsync(subject.Length == 0 ? null : subject, defaultToGlobal: false, cancellationToken),
        SchemaConfig.Empty);

    private Task<IReadOnlyList<SubjectVersion>> ListAsync(SchemaQuery query, CancellationToken cancellationToken) =>
        CallAsync(admin => admin.ListAsync(query with { Deleted = DeletedSchemas.Include }, cancellationToken), []);

    private async Task<T> CallAsync<T>(Func<SchemaAdmin, Task<T>> call, T missing)
    {
        try
        {
            return await call(schemas());
        }
        catch (ClusterLogException error)
        {
            return error.Code switch
            {
                ErrorCode.UnknownSubject or ErrorCode.UnknownSchema or ErrorCode.UnknownSchemaVersion
                    or ErrorCode.SubjectConfigNotSet => missing,

                // A source that is too old for a registry has no schemas.
                ErrorCode.UnknownApi or ErrorCode.UnsupportedVersion or ErrorCode.FeatureLevelTooLow => missing,
                ErrorCode.AccessDenied => throw new UnauthorizedAccessException(error.Message, error),
                _ => throw new SourceException($"Cannot read the source's schemas: {error.Message}", error),
            };
        }
    }
}
