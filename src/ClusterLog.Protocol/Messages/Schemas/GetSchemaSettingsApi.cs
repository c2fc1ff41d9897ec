using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Reads the configuration and mode of a subject or of the registry.</summary>
/// <param name="Subject">Empty for the registry.</param>
[WireRequest<GetSchemaSettingsResponse>(191)]
internal sealed partial record GetSchemaSettingsRequest(string Subject);

/// <summary>The settings.</summary>
/// <param name="Own">What is set at this level.</param>
/// <param name="Effective">The same with the registry's settings and the defaults.</param>
[WireRecord]
internal sealed partial record GetSchemaSettingsResponse(SchemaSettings Own, SchemaSettings Effective);
