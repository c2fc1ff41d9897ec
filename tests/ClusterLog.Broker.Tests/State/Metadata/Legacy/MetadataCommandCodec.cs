using System.Buffers;
using System.Collections.Immutable;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.Tests.State.Metadata.Legacy;

internal static partial class OldMetadataCommandCodec
{
    private const int RegisterBroker = 1;
    private const int CreateTopic = 2;
    private const int DeleteTopic = 3;
    private const int AllocateProducerIds = 4;
    private const int AssignReplicas = 5;
    private const int ReplaceReplica = 6;
    private const int AlterTopic = 7;
    private const int SetFeatureLevel = 45;
    private const int Guarded = 60;
    private const int AlterSecurity = 70;
    private const int FinishRestore = 83;

    public static ReadOnlyMemory<byte> Encode(MetadataCommand command)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        Write(ref writer, command);
        writer.Flush();
        return output.WrittenMemory;
    }

    public static MetadataCommand? Decode(ReadOnlyMemory<byte> bytes, out string? error)
    {
        var reader = new WireReader(bytes);
        var command = Read(ref reader);
        error = reader.Error;
        return reader.Ok ? command : null;
    }

    public static bool IsOfALaterVersion(ReadOnlyMemory<byte> bytes, out int kind)
    {
        var reader = new WireReader(bytes);
        reader.ReadArrayHeader();
        kind = reader.ReadInt32();
        return reader.Ok && FieldCount(kind) == 0;
    }

    public static void Write(ref WireWriter writer, MetadataCommand command)
    {
        switch (command)
        {
            case var _ when OldTenantCommandCodec.TryWrite(ref writer, command):
                break;
            case { Guard: { } guard }:
                WriteGuarded(ref writer, guard, command);
                break;
            case CreateTopicCommand create:
                WriteCreateTopic(ref writer, create);
                break;
            case CatalogCommand catalog:
                OldCatalogCodec.Write(ref writer, catalog);
                break;
            case DeleteTopicCommand delete:
                WriteHeader(ref writer, DeleteTopic, 2);
                writer.Write(delete.Name);
                break;
            case AllocateProducerIdsCommand allocate:
                WriteHeader(ref writer, AllocateProducerIds, 2);
                writer.Write(allocate.Count);
                break;
            case AssignReplicasCommand assign:
                WriteAssign(ref writer, assign);
                break;
            case ReplaceReplicaCommand replace:
                WriteReplace(ref writer, replace);
                break;
            case AlterTopicCommand or ReachDurabilityCommand:
                WriteSettings(ref writer, command);
                break;
            case CreateSubscriptionCommand or CreatePatternSubscriptionCommand or AlterSubscriptionCommand or DeleteSubscriptionCommand:
                WriteSubscriptionCommand(ref writer, command);
                break;
            case SetFeatureLevelCommand set:
                WriteHeader(ref writer, SetFeatureLevel, 2);
                writer.Write(set.Level);
                break;
            case AlterSecurityCommand alter:
                WriteHeader(ref writer, AlterSecurity, 3);
                writer.Write(alter.ChangeId);
                SecurityFields.Write(ref writer, alter.Change);
                break;
            case FinishRestoreCommand finish:
                WriteHeader(ref writer, FinishRestore, 3);
                writer.Write(finish.RestoreId);
                OldSecurityCodec.Write(ref writer, finish.Accounts);
                break;
            default:
                if (!TryWriteBrokerCommand(ref writer, command))
                {
                    WriteMoving(ref writer, command);
                }

                break;
        }
    }

    public static MetadataCommand? Read(ref WireReader reader, bool isGuarded = false, bool isExempt = false)
    {
        var count = reader.ReadArrayHeader();
        var kind = reader.ReadInt32();
        if (!reader.Ok)
        {
            return null;
        }

        var known = FieldCount(kind);
        if (known == 0
            || (isGuarded && kind is Guarded or (>= OldCatalogCodec.AlterCatalog and <= OldCatalogCodec.DeleteQueue))
            || ((isGuarded || isExempt) && kind == OldTenantCommandCodec.IgnoreTenantLimits))
        {
            reader.Fail("a metadata command of a known kind", $"kind {kind}");
            return null;
        }

        if (count < known)
        {
            reader.Fail($"{known} fields of a metadata command of kind {kind}", $"{count}");
            return null;
        }

        var command = kind == Guarded ? ReadGuarded(ref reader) : ReadBody(ref reader, kind);
        if (command is CreateTopicCommand create && count > known)
        {
            command = create with { Config = TopicConfigCodec.Read(ref reader) };
            known++;
        }
        else if (command is RegisterBrokerCommand register && count > known)
        {
            command = new RegisterBrokerCommand(register.Broker with { Rack = reader.ReadString(), KafkaAddress = count > known + 1 ? reader.ReadString() : "" });
            known = Math.Min(count, known + 2);
        }
        else if (command is AssignReplicasCommand assign && count >= known + 2)
        {
            command = assign with { Expected = new LogIndex(reader.ReadUInt64()), AskedAt = reader.ReadInt64() };
            known += 2;
        }

        for (var field = known; field < count && reader.Ok; field++)
        {
            reader.Skip();
        }

        return reader.Ok ? command : null;
    }

    private static void WriteGuarded(ref WireWriter writer, TopicGuard guard, MetadataCommand command)
    {
        WriteHeader(ref writer, Guarded, 4);
        writer.Write(guard.Topic);
        WireId.WriteAppended(ref writer, guard.Id);
        Write(ref writer, command with { Guard = null });
    }

    private static MetadataCommand? ReadGuarded(ref WireReader reader)
    {
        var guard = TopicGuard.Of(reader.ReadString(), WireId.Read(ref reader));
        return Read(ref reader, isGuarded: true) is { } command ? command with { Guard = guard } : null;
    }

    private static int FieldCount(int kind) => kind switch
    {
        RegisterBroker => 8,
        CreateTopic => 6,
        >= OldCatalogCodec.AlterCatalog and <= OldCatalogCodec.DeleteQueue => OldCatalogCodec.FieldCount(kind),
        _ when OldTenantCommandCodec.Has(kind) => OldTenantCommandCodec.FieldCount(kind),
        DeleteTopic => 2,
        AllocateProducerIds => 2,
        AssignReplicas => 3,
        ReplaceReplica => 5,
        AlterTopic or AlterTopicWide or ReachDurability => 3,
        SetFeatureLevel => 2,
        Guarded => 4,
        AlterSecurity or FinishRestore => 3,
        >= CreateSubscription and not AddPartitionsEmpty => SubscriptionCommandFieldCount(kind),
        _ => Math.Max(BrokerCommandFieldCount(kind), MovingFieldCount(kind)),
    };

    private static MetadataCommand? ReadBody(ref WireReader reader, int kind) => kind switch
    {
        RegisterBroker => new RegisterBrokerCommand(ReadBroker(ref reader)),
        CreateTopic => new CreateTopicCommand(
            reader.ReadString(), reader.ReadInt32(), reader.ReadInt32(), reader.ReadInt64(), ReadPlacement(ref reader)),
        >= OldCatalogCodec.AlterCatalog and <= OldCatalogCodec.DeleteQueue => OldCatalogCodec.Read(ref reader, kind),
        _ when OldTenantCommandCodec.Has(kind) => OldTenantCommandCodec.Read(ref reader, kind),
        DeleteTopic => new DeleteTopicCommand(reader.ReadString()),
        AssignReplicas => new AssignReplicasCommand(new GroupId(reader.ReadUInt64()), ReadBrokers(ref reader)),
        SetFeatureLevel => new SetFeatureLevelCommand(reader.ReadInt32()),
        FinishRestore => new FinishRestoreCommand(reader.ReadInt64(), OldSecurityCodec.Read(ref reader)),
        AlterSecurity => new AlterSecurityCommand(reader.ReadInt64(), SecurityFields.ReadChange(ref reader)),
        AlterTopic or AlterTopicWide or ReachDurability => ReadSettings(ref reader, kind),
        >= CreateSubscription and not AddPartitionsEmpty => ReadSubscriptionCommand(ref reader, kind),
        >= ReachAssignment => ReadMoving(ref reader, kind),
        ReplaceReplica => new ReplaceReplicaCommand(
            new GroupId(reader.ReadUInt64()), new ReplicaId(reader.ReadInt32(), reader.ReadUInt32()), reader.ReadInt64()),
        AllocateProducerIds => new AllocateProducerIdsCommand(reader.ReadInt32()),
        _ => ReadBrokerCommand(ref reader, kind),
    };

    private static void WriteCreateTopic(ref WireWriter writer, CreateTopicCommand create)
    {
        var hasConfig = create.Config != TopicConfig.Default;
        writer.WriteArrayHeader(hasConfig ? 7 : 6);
        writer.Write(CreateTopic);
        writer.Write(create.Name);
        writer.Write(create.PartitionCount);
        writer.Write(create.ReplicaCount);
        writer.Write(create.CreationId);
        writer.WriteArrayHeader(create.Placement.Length);
        foreach (var replicas in create.Placement)
        {
            WriteBrokers(ref writer, replicas);
        }

        if (hasConfig)
        {
            TopicConfigCodec.Write(ref writer, create.Config);
        }
    }

    private static void WriteBrokers(ref WireWriter writer, ImmutableArray<int> brokers)
    {
        writer.WriteArrayHeader(brokers.Length);
        foreach (var broker in brokers)
        {
            writer.Write(broker);
        }
    }

    private static ImmutableArray<ImmutableArray<int>> ReadPlacement(ref WireReader reader)
    {
        // A header that announces more elements than bytes are left has failed the reader: the counts are safe to size by.
        var partitions = ImmutableArray.CreateBuilder<ImmutableArray<int>>(reader.ReadArrayHeader());
        for (var partition = 0; partition < partitions.Capacity && reader.Ok; partition++)
        {
            partitions.Add(ReadBrokers(ref reader));
        }

        return partitions.ToImmutable();
    }

    private static ImmutableArray<int> ReadBrokers(ref WireReader reader)
    {
        var brokers = ImmutableArray.CreateBuilder<int>(reader.ReadArrayHeader());
        for (var broker = 0; broker < brokers.Capacity && reader.Ok; broker++)
        {
            brokers.Add(reader.ReadInt32());
        }

        return brokers.ToImmutable();
    }
}
