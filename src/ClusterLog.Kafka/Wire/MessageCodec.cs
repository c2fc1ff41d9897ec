using System.Collections.Concurrent;

namespace ClusterLog.Kafka.Wire;

/// <summary>
/// Encodes the positional records whose names end with Request or Response. Their parameters are the fields, in wire
/// order. Types are integers, enums, bool, double, Guid, string, arrays, records, byte[] (copied), and ReadOnlyMemory
/// of byte and <see cref="RecordSet"/> (not copied). A field may be null if its type is nullable. Unknown tagged fields
/// are skipped. The code for each record is generated.
/// </summary>
[GeneratedCodecs]
internal sealed partial class MessageCodec(MessageCodec.Reader read, Action<KafkaWriter, object?> write)
{
    private static readonly ConcurrentDictionary<Type, MessageCodec> Codecs = new();

    internal delegate object Reader(ref KafkaReader reader);

    public static MessageCodec Of(Type type) => Codecs.GetOrAdd(type, Create);

    /// <exception cref="InvalidDataException">The input is not such a message.</exception>
    public object Read(ref KafkaReader reader) => read(ref reader);

    public void Write(KafkaWriter writer, object? message) => write(writer, message);

    private static InvalidDataException NullField(string name) => new($"{name} is null");

    private static bool WritePresence(KafkaWriter writer, object? record)
    {
        writer.Write((sbyte)(record is null ? -1 : 1));
        return record is not null;
    }

    private static void WriteGuid(KafkaWriter writer, Guid value)
    {
        Span<byte> bytes = stackalloc byte[16];
        value.TryWriteBytes(bytes, bigEndian: true, out _);
        writer.WriteRaw(bytes);
    }

    private static void WriteCopy(KafkaWriter writer, byte[]? value)
    {
        writer.WriteCount(value?.Length ?? -1);
        writer.WriteRaw(value);
    }
}
