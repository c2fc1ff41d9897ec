using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Reads a schema by subject and version, or else by GUID, or else by id.</summary>
/// <param name="Guid">All zeros for none.</param>
/// <param name="Subject">Nil for none.</param>
/// <param name="Number">The version, or -1 for the latest.</param>
/// <param name="OutputFormat">Such as <c>serialized</c>; empty for the stored text.</param>
[WireRequest<GetSchemaResponse>(186)]
internal sealed partial record GetSchemaRequest(
    int Id, Guid Guid, string? Subject, int Number, bool IncludesDeleted, string OutputFormat);

/// <summary>The schema, with one version that the caller may read.</summary>
[WireRecord]
internal sealed partial record GetSchemaResponse(SubjectVersion Found);
