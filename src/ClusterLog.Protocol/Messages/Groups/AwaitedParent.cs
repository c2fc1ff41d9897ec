using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A partition that had the keys of an assigned partition before the topic grew.</summary>
/// <param name="SplitOffset">Its records below this offset come first. -1: not known yet.</param>
/// <param name="IsCommitted">Whether the group has committed them all.</param>
[WireRecord]
internal sealed partial record AwaitedParent(int Partition, long SplitOffset, bool IsCommitted);
