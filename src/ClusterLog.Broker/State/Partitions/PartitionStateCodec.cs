using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>Stores a partition's state as a <see cref="StoredPartition"/>.</summary>
internal static class PartitionStateCodec
{
    /// <summary>The version of the layout; raised when old fields change their meaning.</summary>
    public const byte Version = 1;

    private const int FieldCountWithHorizon = 8;
    private const int FieldCountWithDurability = 11;

    /// <summary>A replica must be able to read whatever it has written, however long its lists are.</summary>
    private static readonly WireLimits Limits = new() { CollectionCountMax = int.MaxValue };

    public static ReadOnlyMemory<byte> Encode(in PartitionState state) =>
        StateCodec.Encode(StoredPartition.Of(state), StateEnvelope.Partition, Version);

    /// <exception cref="InvalidDataException">The bytes are no state of a partition, or are damaged.</exception>
    public static PartitionState Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(StateEnvelope.Open(bytes, StateEnvelope.Partition, Version), Limits);
        var count = reader.ReadArrayHeader();
        if (count != StoredPartition.RequiredFieldCount)
        {
            WireArray.Require(ref reader, count, FieldCountWithHorizon);
        }

        var stored = StoredPartition.ReadFields(ref reader, count);
        if (count == FieldCountWithDurability && stored.DurabilityAt == LogIndex.Zero)
        {
            reader.Fail("an entry of at least 1 for a durability that ends the state", "0");
        }

        StateCodec.RequireEnd(ref reader, "state of a partition");
        return stored.ToState();
    }
}
