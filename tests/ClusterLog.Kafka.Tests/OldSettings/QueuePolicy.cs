using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Tests.OldSettings;

internal sealed record QueuePolicy(
    long? TtlMs = null,
    bool? DeadLettersDiscards = null,
    bool? RequeuesByOffset = null,
    bool? SkipsIsolation = null,
    long? IdleMs = null,
    bool? AutoDeletes = null)
{
    private const int FieldCount = 6;

    public static QueuePolicy None { get; } = new();

    public bool IsSet => this != None;

    public static QueuePolicy Read(ref WireReader reader)
    {
        var extra = WireArray.ReadHeader(ref reader, FieldCount);
        var policy = new QueuePolicy(
            OptionalField.ReadInt64(ref reader),
            OptionalField.ReadBoolean(ref reader),
            OptionalField.ReadBoolean(ref reader),
            OptionalField.ReadBoolean(ref reader),
            OptionalField.ReadInt64(ref reader),
            OptionalField.ReadBoolean(ref reader));
        WireArray.SkipFields(ref reader, extra);
        return policy;
    }

    public void Write(ref WireWriter writer)
    {
        writer.WriteArrayHeader(FieldCount);
        OptionalField.Write(ref writer, TtlMs);
        OptionalField.Write(ref writer, DeadLettersDiscards);
        OptionalField.Write(ref writer, RequeuesByOffset);
        OptionalField.Write(ref writer, SkipsIsolation);
        OptionalField.Write(ref writer, IdleMs);
        OptionalField.Write(ref writer, AutoDeletes);
    }

    public QueuePolicy ApplyTo(QueuePolicy before) => new(
        OrNull(TtlMs ?? before.TtlMs),
        OrNull(DeadLettersDiscards ?? before.DeadLettersDiscards),
        OrNull(RequeuesByOffset ?? before.RequeuesByOffset),
        OrNull(SkipsIsolation ?? before.SkipsIsolation),
        OrNull(IdleMs ?? before.IdleMs),
        OrNull(AutoDeletes ?? before.AutoDeletes));

    private static T? OrNull<T>(T? value)
        where T : struct => value.Equals(default(T)) ? null : value;
}
