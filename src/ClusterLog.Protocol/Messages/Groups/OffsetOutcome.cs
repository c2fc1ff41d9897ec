using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Whether one offset was committed.</summary>
/// <param name="Error">0, StaleEpoch, UnknownTopic or UnknownPartition.</param>
[WireRecord]
internal sealed partial record OffsetOutcome(string Topic, int Partition, ErrorCode Error);
