using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Protocol.Serialization;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Tests.OldSettings;

internal static class DepthLimitsCodec
{
    private const int FieldCount = 4;

    public static void Write(ref WireWriter writer, DepthLimits limits)
    {
        writer.WriteArrayHeader(FieldCount);
        writer.Write(limits.Records);
        writer.Write(limits.Bytes);
        writer.Write(limits.AgeMs);
        writer.Write((byte)limits.Overflow);
    }

    public static DepthLimits Read(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, FieldCount, "limits of depth");
        var limits = new DepthLimits
        {
            Records = reader.ReadInt64(),
            Bytes = reader.ReadInt64(),
            AgeMs = reader.ReadInt64(),
            Overflow = (Overflow)reader.ReadByte(),
        };
        StateFields.SkipRest(ref reader, count, FieldCount);
        return limits;
    }

    public static void Write(ref WireWriter writer, DepthLimitsChange change)
    {
        writer.WriteArrayHeader(FieldCount);
        OptionalField.Write(ref writer, change.Records);
        OptionalField.Write(ref writer, change.Bytes);
        OptionalField.Write(ref writer, change.AgeMs);
        OptionalField.Write(ref writer, (long?)change.Overflow);
    }

    public static DepthLimitsChange ReadChange(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, FieldCount, "a change of limits of depth");
        var change = new DepthLimitsChange
        {
            Records = OptionalField.ReadInt64(ref reader),
            Bytes = OptionalField.ReadInt64(ref reader),
            AgeMs = OptionalField.ReadInt64(ref reader),
            Overflow = (Overflow?)OptionalField.ReadInt32(ref reader),
        };
        StateFields.SkipRest(ref reader, count, FieldCount);
        return change;
    }
}
