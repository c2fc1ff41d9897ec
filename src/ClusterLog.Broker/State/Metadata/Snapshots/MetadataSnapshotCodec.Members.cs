using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Metadata;

/// <content>
/// Who belongs to the metadata group itself.
/// <code>
/// cluster: [clusterId, [founder ...], [voter ...], [[removed brokerId, directoryId] ...], [recovery ...]?]
/// recovery: [formerClusterId, [survivor ...], [lost brokerId, directoryId, peerAddress, ...]]
/// </code>
/// </content>
internal static partial class MetadataSnapshotCodec
{
    private const int ClusterFieldCount = 4;
    private const int MetadataReplicaFieldCount = 3;
    private const int RecoveryFieldCount = 3;
    private const int LostBrokerFieldCount = 3;

    private static bool HasCluster(MetadataSnapshot snapshot) => snapshot.ClusterId != 0 || !snapshot.Removed.IsEmpty;

    private static void WriteCluster(ref WireWriter writer, MetadataSnapshot snapshot)
    {
        writer.WriteArrayHeader(ClusterFieldCount + (snapshot.Recoveries.IsEmpty ? 0 : 1));
        writer.Write(snapshot.ClusterId);
        WriteIds(ref writer, snapshot.Founders);
        WriteIds(ref writer, snapshot.MetadataVoters);
        writer.WriteArrayHeader(snapshot.Removed.Count);
        foreach (var (broker, directory) in snapshot.Removed)
        {
            writer.WriteArrayHeader(2);
            writer.Write(broker);
            writer.Write(directory);
        }

        if (!snapshot.Recoveries.IsEmpty)
        {
            WriteRecoveries(ref writer, snapshot.Recoveries);
        }
    }

    private static MetadataSnapshot ReadCluster(ref WireReader reader, MetadataSnapshot snapshot)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, ClusterFieldCount, "the cluster");
        snapshot = snapshot with
        {
            ClusterId = reader.ReadInt64(),
            Founders = ReadIds(ref reader),
            MetadataVoters = ReadIds(ref reader),
            Removed = ReadRemoved(ref reader),
            Recoveries = count > ClusterFieldCount ? ReadRecoveries(ref reader) : [],
        };
        StateFields.SkipRest(ref reader, count, ClusterFieldCount + 1);
        return snapshot;
    }

    private static void WriteRecoveries(ref WireWriter writer, ImmutableList<ClusterRecovery> recoveries)
    {
        writer.WriteArrayHeader(recoveries.Count);
        foreach (var recovery in recoveries)
        {
            writer.WriteArrayHeader(RecoveryFieldCount);
            writer.Write(recovery.FormerClusterId);
            WriteIds(ref writer, recovery.Survivors);
            writer.WriteArrayHeader(LostBrokerFieldCount * recovery.Lost.Length);
            foreach (var lost in recovery.Lost)
            {
                writer.Write(lost.BrokerId);
                writer.Write(lost.DirectoryId);
                writer.Write(lost.PeerAddress);
            }
        }
    }

    private static ImmutableList<ClusterRecovery> ReadRecoveries(ref WireReader reader)
    {
        var recoveries = ImmutableList.CreateBuilder<ClusterRecovery>();
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            var count = reader.ReadArrayHeader();
            StateFields.Require(ref reader, count, RecoveryFieldCount, "a recovery");
            var (formerId, survivors, lost) = (reader.ReadInt64(), ReadIds(ref reader), new List<LostBroker>());
            for (var fields = reader.ReadArrayHeader(); fields > 0 && reader.Ok; fields -= LostBrokerFieldCount)
            {
                lost.Add(new(reader.ReadInt32(), reader.ReadInt64(), reader.ReadString()));
            }

            StateFields.SkipRest(ref reader, count, RecoveryFieldCount);
            recoveries.Add(new(formerId, survivors, [.. lost]));
        }

        return recoveries.ToImmutable();
    }

    private static void WriteIds(ref WireWriter writer, ImmutableSortedSet<int> ids)
    {
        writer.WriteArrayHeader(ids.Count);
        foreach (var id in ids)
        {
            writer.Write(id);
        }
    }

    private static ImmutableSortedSet<int> ReadIds(ref WireReader reader)
    {
        var ids = ImmutableSortedSet.CreateBuilder<int>();
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            ids.Add(reader.ReadInt32());
        }

        return ids.ToImmutable();
    }

    private static ImmutableSortedDictionary<int, long> ReadRemoved(ref WireReader reader)
    {
        var removed = ImmutableSortedDictionary.CreateBuilder<int, long>();
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            var count = reader.ReadArrayHeader();
            StateFields.Require(ref reader, count, 2, "a removed broker");
            var broker = reader.ReadInt32();
            removed[broker] = reader.ReadInt64();
            StateFields.SkipRest(ref reader, count, 2);
        }

        return removed.ToImmutable();
    }

    private static void WriteMetadataReplicas(
        ref WireWriter writer, ImmutableSortedDictionary<int, MetadataReplica> replicas)
    {
        writer.WriteArrayHeader(replicas.Count);
        foreach (var (broker, replica) in replicas)
        {
            writer.WriteArrayHeader(MetadataReplicaFieldCount);
            writer.Write(broker);
            writer.Write(replica.Incarnation);
            writer.Write(replica.DirectoryId);
        }
    }

    private static ImmutableSortedDictionary<int, MetadataReplica> ReadMetadataReplicas(ref WireReader reader)
    {
        var replicas = ImmutableSortedDictionary.CreateBuilder<int, MetadataReplica>();
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            var count = reader.ReadArrayHeader();
            StateFields.Require(ref reader, count, MetadataReplicaFieldCount, "a replica of the metadata");
            var broker = reader.ReadInt32();
            var replica = new MetadataReplica(reader.ReadUInt32(), reader.ReadInt64());
            StateFields.SkipRest(ref reader, count, MetadataReplicaFieldCount);
            if (reader.Ok && !replicas.TryAdd(broker, replica))
            {
                reader.Fail("each replica of the metadata once", $"that of broker {broker} twice");
            }
        }

        return replicas.ToImmutable();
    }
}
