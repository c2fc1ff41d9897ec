using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Protocol.Serialization;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.Tests.State.Metadata.Legacy;

internal static partial class OldMetadataCommandCodec
{
    private const int SetBrokerState = 20;
    private const int RemoveBroker = 21;
    private const int NameCluster = 22;
    private const int JoinBroker = 23;
    private const int SetMetadataVoters = 24;

    private const int BrokerFields = 7;

    private static int BrokerCommandFieldCount(int kind) => kind switch
    {
        SetBrokerState => 3,
        RemoveBroker => 2,
        NameCluster => 3,
        JoinBroker => 3 + BrokerFields,
        SetMetadataVoters => 3,
        _ => 0,
    };

    private static bool TryWriteBrokerCommand(ref WireWriter writer, MetadataCommand command)
    {
        switch (command)
        {
            case RegisterBrokerCommand register:
                WriteRegistration(ref writer, register.Broker);
                break;
            case SetBrokerStateCommand set:
                WriteHeader(ref writer, SetBrokerState, 3);
                writer.Write(set.BrokerId);
                writer.Write((int)set.State);
                break;
            case RemoveBrokerCommand remove:
                WriteHeader(ref writer, RemoveBroker, 2);
                writer.Write(remove.BrokerId);
                break;
            case NameClusterCommand name:
                WriteHeader(ref writer, NameCluster, 3);
                writer.Write(name.ClusterId);
                WriteBrokers(ref writer, name.Founders);
                break;
            case JoinBrokerCommand join:
                WriteHeader(ref writer, JoinBroker, 3 + BrokerFields);
                writer.Write(join.ReplacedDirectoryId);
                WriteBroker(ref writer, join.Broker);
                writer.Write(join.Broker.Rack);
                break;
            case SetMetadataVotersCommand set:
                WriteHeader(ref writer, SetMetadataVoters, 3);
                WriteBrokers(ref writer, set.Before);
                WriteBrokers(ref writer, set.Voters);
                break;
            default:
                return false;
        }

        return true;
    }

    private static MetadataCommand ReadBrokerCommand(ref WireReader reader, int kind)
    {
        switch (kind)
        {
            case SetBrokerState:
                return new SetBrokerStateCommand(reader.ReadInt32(), (BrokerState)reader.ReadInt32());
            case RemoveBroker:
                return new RemoveBrokerCommand(reader.ReadInt32());
            case NameCluster:
                return new NameClusterCommand(reader.ReadInt64(), ReadBrokers(ref reader));
            case SetMetadataVoters:
                return new SetMetadataVotersCommand(ReadBrokers(ref reader), ReadBrokers(ref reader));
            default:
                var replaced = reader.ReadInt64();
                var broker = ReadBroker(ref reader);
                return new JoinBrokerCommand(broker with { Rack = reader.ReadString() }, replaced);
        }
    }

    private static void WriteRegistration(ref WireWriter writer, BrokerInfo broker)
    {
        string[] optional = broker.KafkaAddress.Length > 0 ? [broker.Rack, broker.KafkaAddress] : broker.Rack.Length > 0 ? [broker.Rack] : [];
        WriteHeader(ref writer, RegisterBroker, 1 + BrokerFields + optional.Length);
        WriteBroker(ref writer, broker);
        foreach (var field in optional)
        {
            writer.Write(field);
        }
    }

    private static void WriteHeader(ref WireWriter writer, int kind, int count)
    {
        writer.WriteArrayHeader(count);
        writer.Write(kind);
    }

    private static void WriteBroker(ref WireWriter writer, BrokerInfo broker)
    {
        writer.Write(broker.BrokerId);
        writer.Write(broker.ClientHost);
        writer.Write(broker.ClientPort);
        writer.Write(broker.PeerAddress);
        writer.Write(broker.HttpAddress);
        writer.Write(broker.Version);
        writer.Write(broker.DirectoryId);
    }

    private static BrokerInfo ReadBroker(ref WireReader reader) => new(
        reader.ReadInt32(),
        reader.ReadString(),
        reader.ReadInt32(),
        reader.ReadString(),
        reader.ReadString(),
        reader.ReadString(),
        reader.ReadInt64());
}
