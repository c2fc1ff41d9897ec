using System.Collections.Immutable;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// A replica's identity as one number: the incarnation in the upper 32 bits, the broker's id in the lower. Identities
/// that never lost a disk, which are nearly all, are as short as their broker's id.
/// </summary>
internal static class WireReplicaId
{
    public static void Write(ref WireWriter writer, ReplicaId replica) => writer.Write(ToNumber(replica));

    public static void Write(ref WireWriter writer, ImmutableArray<ReplicaId> replicas) =>
        WireList.Write(ref writer, replicas, Write);

    public static ImmutableArray<ReplicaId> ReadAll(ref WireReader reader) => WireList.ReadImmutable(ref reader, Read);

    /// <summary>Reads an identity; a broker's id above int.MaxValue fails the reader.</summary>
    public static ReplicaId Read(ref WireReader reader)
    {
        var number = reader.ReadUInt64();
        if (reader.Ok && (uint)number > int.MaxValue)
        {
            reader.Fail($"a broker id of at most {int.MaxValue}", $"{(uint)number}");
        }

        return reader.Ok ? new ReplicaId((int)number, (uint)(number >> 32)) : default;
    }

    private static ulong ToNumber(ReplicaId replica) => ((ulong)replica.Incarnation << 32) | (uint)replica.Value;
}
