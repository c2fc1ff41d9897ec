using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists one page of the versions that the caller may read, by subject and version.</summary>
/// <param name="ReferrersOf">
/// Nil, or a version of the query's subject: then it lists the versions that reference this one.
/// </param>
/// <param name="AfterSubject">From the last entry of the previous page, or empty.</param>
[WireRequest<ListSchemasResponse>(189)]
internal sealed partial record ListSchemasRequest(
    SchemaQuery Query, int? ReferrersOf, string AfterSubject, int AfterVersion);

/// <summary>About 1 MiB of the matching versions.</summary>
[WireRecord]
internal sealed partial record ListSchemasResponse(IReadOnlyList<SubjectVersion> Versions, bool HasMore);
