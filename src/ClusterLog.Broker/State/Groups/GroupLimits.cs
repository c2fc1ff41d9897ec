using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// What a coordinator may hold, by the options of the broker that leads it. They are part of the commands that make it hold more, so
/// that all replicas refuse the same ones.
/// </summary>
/// <param name="GroupsMax">Groups.</param>
/// <param name="MembersMax">Members of a group.</param>
/// <param name="OffsetsMax">Partitions of a group, of which it has offsets or which it consumes.</param>
/// <param name="BytesMax">Bytes of all of it.</param>
[WireRecord]
internal readonly partial record struct GroupLimits(int GroupsMax, int MembersMax, int OffsetsMax, long BytesMax);
