using System.Buffers;
using System.Runtime.InteropServices;

namespace ClusterLog.Client.Serializing;

/// <summary>The formats of Kafka's built-in serializers.</summary>
internal static class KafkaSerializers
{
    private static readonly object[] All =
    [
        new BigEndian<short>(), new BigEndian<int>(), new BigEndian<long>(), new BigEndian<float>(),
        new BigEndian<double>(), new GuidText(), Serializers.Text, Serializers.Bytes,
    ];

    public static ISerializer<T> Of<T>() => All.OfType<ISerializer<T>>().FirstOrDefault()
        ?? throw new NotSupportedException(
            $"Kafka has no serializer for {typeof(T).Name}. Use int, long, double, Guid or string.");

    private sealed class BigEndian<T> : ISerializer<T>
        where T : unmanaged
    {
        public void Serialize(T value, IBufferWriter<byte> output)
        {
            var bytes = MemoryMarshal.AsBytes(new Span<T>(ref value));
            Swap(bytes);
            output.Write(bytes);
        }

        public T Deserialize(ReadOnlyMemory<byte> bytes)
        {
            T value = default;
            var target = MemoryMarshal.AsBytes(new Span<T>(ref value));
            if (bytes.Length != target.Length)
            {
                throw new FormatException($"Kafka's {typeof(T).Name} has {target.Length} bytes; found {bytes.Length}.");
            }

            bytes.Span.CopyTo(target);
            Swap(target);
            return value;
        }

        private static void Swap(Span<byte> bytes)
        {
            if (BitConverter.IsLittleEndian)
            {
                bytes.Reverse();
            }
        }
    }

    private sealed class GuidText : ISerializer<Guid>
    {
        public void Serialize(Guid value, IBufferWriter<byte> output) => Serializers.Text.Serialize($"{value}", output);

        public Guid Deserialize(ReadOnlyMemory<byte> bytes) => Guid.Parse(Serializers.Text.Deserialize(bytes));
    }
}
