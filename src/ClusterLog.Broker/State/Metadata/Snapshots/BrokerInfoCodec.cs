using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The brokers in captured metadata; <see cref="MetadataSnapshotCodec"/> has the layout.</summary>
internal static class BrokerInfoCodec
{
    private const int BrokerFieldCount = 8;
    private const int BrokerFieldCountWithRack = 10;
    private const int BrokerFieldCountWithKafka = 11;

    public static void WriteBroker(ref WireWriter writer, BrokerInfo broker)
    {
        var hasKafka = broker.KafkaAddress.Length > 0;
        var isPlain = broker.State == BrokerState.Active && broker.Rack.Length == 0 && !hasKafka;
        writer.WriteArrayHeader(isPlain ? BrokerFieldCount : hasKafka ? BrokerFieldCountWithKafka : BrokerFieldCountWithRack);
        writer.Write(broker.BrokerId);
        writer.Write(broker.ClientHost);
        writer.Write(broker.ClientPort);
        writer.Write(broker.PeerAddress);
        writer.Write(broker.HttpAddress);
        writer.Write(broker.Version);
        writer.Write(broker.DirectoryId);
        writer.Write(broker.DirectorySince.Value);
        if (!isPlain)
        {
            writer.Write((int)broker.State);
            writer.Write(broker.Rack);
        }

        if (hasKafka)
        {
            writer.Write(broker.KafkaAddress);
        }
    }

    public static ImmutableSortedDictionary<int, BrokerInfo> ReadBrokers(ref WireReader reader)
    {
        var brokers = ImmutableSortedDictionary.CreateBuilder<int, BrokerInfo>();
        var left = reader.ReadArrayHeader();
        for (; left > 0 && reader.Ok; left--)
        {
            var count = reader.ReadArrayHeader();
            StateFields.Require(ref reader, count, BrokerFieldCount, "a broker");
            var broker = new BrokerInfo(
                reader.ReadInt32(),
                reader.ReadString(),
                reader.ReadInt32(),
                reader.ReadString(),
                reader.ReadString(),
                reader.ReadString(),
                reader.ReadInt64())
            {
                DirectorySince = new LogIndex(reader.ReadUInt64()),
            };
            if (count >= BrokerFieldCountWithRack)
            {
                broker = broker with { State = (BrokerState)reader.ReadInt32(), Rack = reader.ReadString() };
                broker = count >= BrokerFieldCountWithKafka ? broker with { KafkaAddress = reader.ReadString() } : broker;
            }

            StateFields.SkipRest(ref reader, count, count >= BrokerFieldCountWithRack ? Math.Min(count, BrokerFieldCountWithKafka) : BrokerFieldCount);
            if (reader.Ok && !brokers.TryAdd(broker.BrokerId, broker))
            {
                reader.Fail("each broker once", $"broker {broker.BrokerId} twice");
            }
        }

        return brokers.ToImmutable();
    }
}
