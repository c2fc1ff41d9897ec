using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A new replica that is catching up with its leader.</summary>
/// <param name="EntriesBehind">Log entries that it lacks.</param>
/// <param name="BytesBehind">Their approximate size.</param>
[WireRecord]
internal sealed partial record LearningReplica(int BrokerId, long EntriesBehind, long BytesBehind);
