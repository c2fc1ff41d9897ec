using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Frames;

/// <summary>The leader of the partition or coordinator that a rejected request was for.</summary>
/// <param name="BrokerId">The broker that leads it.</param>
/// <param name="Term">The leader's term. Of two hints, the one with the higher term is newer.</param>
/// <param name="Host">That broker's client address.</param>
[WireRecord]
internal sealed partial record LeaderHint(int BrokerId, ulong Term, string Host, int Port);
