using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Tests a schema's compatibility with a subject.</summary>
/// <param name="Number">One version, -1 for the latest, or nil for those that the level names.</param>
/// <param name="Level">Nil for the subject's.</param>
[WireRequest<CheckSchemaResponse>(188)]
internal sealed partial record CheckSchemaRequest(
    string Subject, SchemaDefinition Schema, int? Number, SchemaCompatibility? Level);

/// <summary>The result of the test.</summary>
/// <param name="Problems">Empty if the schema is compatible.</param>
[WireRecord]
internal sealed partial record CheckSchemaResponse(IReadOnlyList<string> Problems);
