using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A named consumer in one partition.</summary>
/// <param name="Pending">The records that it holds.</param>
/// <param name="IdleMs">The time since it last received, waited for, read or claimed records.</param>
[WireRecord]
internal sealed partial record ListedConsumer(string Name, long Pending, long IdleMs);
