using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A subscription in a partition that the broker leads.</summary>
[WireRecord]
internal sealed partial record PendingTarget(string Subscription, string Topic, int Partition);
