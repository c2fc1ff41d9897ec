using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Finds the version of a subject that has a schema.</summary>
/// <param name="OutputFormat">As in GetSchema.</param>
[WireRequest<LookupSchemaResponse>(187)]
internal sealed partial record LookupSchemaRequest(
    string Subject, SchemaDefinition Schema, bool Normalize, bool IncludesDeleted, string OutputFormat);

/// <summary>The matching version.</summary>
[WireRecord]
internal sealed partial record LookupSchemaResponse(SubjectVersion Found);
