using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Adds a schema to a subject, unless the subject has it.</summary>
/// <param name="Id">In import mode, the id to use; otherwise 0.</param>
/// <param name="Number">The version to create, or 0 for the next.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<RegisterSchemaResponse>(185)]
internal sealed partial record RegisterSchemaRequest(
    string Subject, SchemaDefinition Schema, bool Normalize, int Id, int Number, int TimeoutMs)
{
    /// <summary>With an id, the GUID that the schema had in the other registry.</summary>
    [WireOptional]
    public Guid ImportedGuid { get; init; }
}

/// <summary>The new or existing version.</summary>
[WireRecord]
internal sealed partial record RegisterSchemaResponse(SubjectVersion Registered);
