using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Returns the answering broker's metrics and recent log lines.</summary>
[WireRequest<ReadDiagnosticsResponse>(172)]
internal sealed partial record ReadDiagnosticsRequest;

/// <summary>One broker's metrics and recent log lines, as UTF-8. They can exceed the limit of a string.</summary>
/// <param name="Metrics">In Prometheus's text format.</param>
/// <param name="Log">Oldest line first. Empty for a broker inside a test process.</param>
[WireRecord]
internal sealed partial record ReadDiagnosticsResponse(ReadOnlyMemory<byte> Metrics, ReadOnlyMemory<byte> Log);
