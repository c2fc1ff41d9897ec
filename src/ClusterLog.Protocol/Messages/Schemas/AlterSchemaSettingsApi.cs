using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Changes the configuration or mode of a subject or of the registry.</summary>
/// <param name="ChangeId">Random; a retry repeats it.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<AlterSchemaSettingsResponse>(192)]
internal sealed partial record AlterSchemaSettingsRequest(
    long ChangeId, SchemaSettingsAction Action, SchemaSettings Settings, int TimeoutMs);

/// <summary>The change is committed.</summary>
[WireRecord]
internal sealed partial record AlterSchemaSettingsResponse;
