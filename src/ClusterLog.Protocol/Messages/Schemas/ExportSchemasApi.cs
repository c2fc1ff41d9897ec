using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Reads the whole registry for a backup, including every change committed before the request.</summary>
[WireRequest<ExportSchemasResponse>(195)]
internal sealed partial record ExportSchemasRequest;

/// <summary>The registry's content.</summary>
[WireRecord]
internal sealed partial record ExportSchemasResponse(SchemaArchive Archive);
