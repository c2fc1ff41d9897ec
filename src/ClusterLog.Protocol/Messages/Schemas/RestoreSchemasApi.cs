using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Adds a part of a backup's registry, with its ids. It never replaces what the cluster has.</summary>
/// <param name="Part">Holds the schema of each of its versions.</param>
/// <param name="ChecksOnly">Changes nothing, and only reports the ids that stand for other schemas here.</param>
[WireRequest<RestoreSchemasResponse>(196)]
internal sealed partial record RestoreSchemasRequest(SchemaArchive Part, bool ChecksOnly);

/// <summary>The result for this part.</summary>
/// <param name="Conflicts">What cannot be restored, as sentences.</param>
[WireRecord]
internal sealed partial record RestoreSchemasResponse(IReadOnlyList<string> Conflicts);
