using ClusterLog.Protocol.Serialization;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Tests.OldSettings;

internal static class OptionalField
{
    public static void Write(ref WireWriter writer, long? value)
    {
        if (value is { } some)
        {
            writer.Write(some);
        }
        else
        {
            writer.WriteNil();
        }
    }

    public static void Write(ref WireWriter writer, bool? value)
    {
        if (value is { } some)
        {
            writer.Write(some);
        }
        else
        {
            writer.WriteNil();
        }
    }

    public static bool? ReadBoolean(ref WireReader reader) => reader.TryReadNil() ? null : reader.ReadBoolean();

    public static int? ReadInt32(ref WireReader reader) => reader.TryReadNil() ? null : reader.ReadInt32();

    public static long? ReadInt64(ref WireReader reader) => reader.TryReadNil() ? null : reader.ReadInt64();
}
