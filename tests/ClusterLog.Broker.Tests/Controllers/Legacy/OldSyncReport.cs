using System.Buffers;
using ClusterLog.Broker.Controllers.Metering;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

using ClusterLog.Broker.Controllers.Surveys;

namespace ClusterLog.Broker.Tests.Controllers.Legacy;

internal sealed record OldSyncReport(BrokerFitness Fitness, IReadOnlyList<OldSyncReport.Entry> Replicas)
{
    public const int Kind = 24;

    private const int FieldCount = 3;
    private const int EntryFieldCount = 3;
    private const int TenantFieldCount = 5;

    public IReadOnlyList<TenantBytes>? Tenants { get; init; }

    public static List<Entry> Survey(Shard shard)
    {
        var found = new List<Entry>();
        foreach (var replica in shard.Replicas)
        {
            if (replica is { IsStopped: true, HasLeft: false })
            {
                found.Add(new(replica.Group, replica.Identity.Value, ReplicaHealth.Offline));
            }
            else if (replica.Leads)
            {
                foreach (var lag in FollowerLag.Of(replica).Where(static lag => lag.IsMissing))
                {
                    found.Add(new(replica.Group, lag.Follower.Value, ReplicaHealth.Behind));
                }
            }
            else if (!replica.IsStopped && FullMinority.Contains(replica, replica.Identity))
            {
                // After a restart, this broker could otherwise be ready before the leader hears of its full disk.
                found.Add(new(replica.Group, replica.Identity.Value, ReplicaHealth.Behind));
            }
        }

        return found;
    }

    public static OldSyncReport? Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var fieldCount = reader.ReadArrayHeader();
        var isValid = fieldCount >= FieldCount && reader.ReadInt32() == Kind;
        var fitness = (BrokerFitness)reader.ReadByte();
        var replicas = new List<Entry>();
        for (var left = reader.ReadArrayHeader(); left > 0 && isValid && reader.Ok; left--)
        {
            var fields = reader.ReadArrayHeader();
            replicas.Add(new(new(reader.ReadUInt64()), reader.ReadInt32(), (ReplicaHealth)reader.ReadByte()));
            isValid = fields >= EntryFieldCount && Enum.IsDefined(replicas[^1].Health);
            for (var field = EntryFieldCount; field < fields && reader.Ok; field++)
            {
                reader.Skip();
            }
        }

        List<TenantBytes>? tenants = fieldCount > FieldCount ? [] : null;
        isValid = isValid && (tenants is null || TryReadTenants(ref reader, tenants));
        return isValid && reader.Ok && Enum.IsDefined(fitness) ? new(fitness, replicas) { Tenants = tenants } : null;
    }

    public ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(Tenants is null ? FieldCount : FieldCount + 1);
        writer.Write(Kind);
        writer.Write((byte)Fitness);
        writer.WriteArrayHeader(Replicas.Count);
        foreach (var (group, broker, health) in Replicas)
        {
            writer.WriteArrayHeader(EntryFieldCount);
            writer.Write(group.Value);
            writer.Write(broker);
            writer.Write((byte)health);
        }

        if (Tenants is not null)
        {
            WriteTenants(ref writer, Tenants);
        }

        writer.Flush();
        return output.WrittenMemory;
    }

    private static bool TryReadTenants(ref WireReader reader, List<TenantBytes> rows)
    {
        var isValid = true;
        for (var left = reader.ReadArrayHeader(); left > 0 && isValid && reader.Ok; left--)
        {
            var fields = reader.ReadArrayHeader();
            var (tenant, broker, isOnlyCopy) = (reader.ReadString(), reader.ReadInt32(), reader.ReadBoolean());
            rows.Add(new(tenant, broker, isOnlyCopy, reader.ReadInt64(), reader.ReadInt64()));
            isValid = fields >= TenantFieldCount && rows[^1] is { Bytes: >= 0, DeletedBytes: >= 0 };
            for (var field = TenantFieldCount; field < fields && reader.Ok; field++)
            {
                reader.Skip();
            }
        }

        return isValid;
    }

    private static void WriteTenants(ref WireWriter writer, IReadOnlyList<TenantBytes> rows)
    {
        writer.WriteArrayHeader(rows.Count);
        foreach (var (tenant, broker, isOnlyCopy, bytes, deleted) in rows)
        {
            writer.WriteArrayHeader(TenantFieldCount);
            writer.Write(tenant);
            writer.Write(broker);
            writer.Write(isOnlyCopy);
            writer.Write(bytes);
            writer.Write(deleted);
        }
    }

    public readonly record struct Entry(GroupId Group, int Broker, ReplicaHealth Health);
}
