using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Features.Registry;

/// <summary>Lists the versions that the caller may read, in pages.</summary>
internal sealed class SchemaListService(SchemaCalls calls)
{
    private const int PageBytes = 1 << 20;

    /// <param name="referrersOf">Lists those that reference this version of the query's subject instead.</param>
    /// <param name="after">The last version of the previous page.</param>
    public async Task<(List<SubjectVersion> Versions, bool HasMore)> ListAsync(
        ServiceRequest request, SchemaQuery query, int? referrersOf, VersionKey after)
    {
        var (access, store) = (new SubjectAccess(request), await calls.ReadAsync());
        calls.Services.RequireCaughtUp();
        var matches = Candidates(access, store, query, referrersOf, after)
            .Where(version => version.Key.CompareTo(after) > 0 && Matches(store, query, version))
            .Where(version => access.CanRead(version.Subject))
            .Skip(query.Offset)
            .Take(query.Limit is >= 0 and { } limit ? limit : int.MaxValue);
        return await calls.RunAsync(request, () =>
        {
            var (page, bytes) = (new List<SubjectVersion>(), 0L);
            foreach (var version in matches)
            {
                if (bytes >= PageBytes)
                {
                    request.HoldRecords(bytes);
                    return (page, true);
                }

                var schema = version.Schema;
                page.Add(
                    SchemaCalls.Describe(version, query.IncludeDefinitions ? schema.Unpack() : new(schema.Format, "")));
                bytes += SchemaStoreLimits.OverheadBytes + version.Subject.Length
                    + (query.IncludeDefinitions ? schema.UnpackedBytes : 0);
            }

            request.HoldRecords(bytes);
            return (page, false);
        });
    }

    /// <summary>In order. Throws if the query names something that does not exist.</summary>
    private static IEnumerable<StoredVersion> Candidates(
        SubjectAccess access, SchemaStore store, SchemaQuery query, int? referrersOf, VersionKey after)
    {
        if (query.Subject is not null)
        {
            var name = access.Resolve(store, query.Subject, AclOperation.Read);
            return referrersOf is { } number
                ? store.ReferrersOf(SchemaCalls.FindVersion(store, name, number, includesDeleted: true).Key)
                    .OrderBy(static version => version.Key)
                : VersionsOf(SchemaCalls.FindSubject(store, name, query.Deleted != DeletedSchemas.Exclude));
        }

        if (query.Id is { } id)
        {
            SchemaCalls.FindSchema(access, store, id, Guid.Empty);
            return store.VersionsOf(id);
        }

        return store.Subjects.Values
            .SkipWhile(subject => string.CompareOrdinal(subject.Name, after.Subject) < 0)
            .Where(subject => subject.Name.StartsWith(query.SubjectPrefix, StringComparison.Ordinal))
            .SelectMany(VersionsOf);

        IEnumerable<StoredVersion> VersionsOf(StoredSubject subject) =>
            query.LatestOnly && LatestOf(subject) is { } latest ? [latest] : subject.Versions;
    }

    private static bool Matches(SchemaStore store, SchemaQuery query, StoredVersion version) =>
        (query.Deleted == DeletedSchemas.Include || version.IsDeleted == (query.Deleted == DeletedSchemas.Only))
        && (query.Id is null || query.Id == version.Schema.Id)
        && version.Subject.StartsWith(query.SubjectPrefix, StringComparison.Ordinal)
        && (!query.LatestOnly || ReferenceEquals(version, LatestOf(store.Subjects[version.Subject])));

    private static StoredVersion? LatestOf(StoredSubject subject) => subject.Latest ?? subject.Last;
}
