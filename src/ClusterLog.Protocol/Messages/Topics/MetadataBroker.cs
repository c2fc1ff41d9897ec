using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A broker and its client address.</summary>
/// <param name="Id">1 or higher.</param>
[WireRecord]
internal sealed partial record MetadataBroker(int Id, string Host, int Port);
