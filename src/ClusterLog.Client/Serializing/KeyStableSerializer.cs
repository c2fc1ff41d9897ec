using System.Buffers;

namespace ClusterLog.Client.Serializing;

/// <summary>
/// Writes keys and values differently. A key's bytes choose its partition and identify it in a compacted topic, so they
/// must never change. Direct callers get the key's form, because they may look a key up.
/// </summary>
internal sealed class KeyStableSerializer<T>(ISerializer<T> keys, Func<ISerializer<T>> createValues) : ISerializer<T>
{
    // Lazy, so that a type that is refused as a value can still be read.
    private readonly Lazy<ISerializer<T>> _values = new(createValues);

    /// <summary>Reads both forms; null if the serializer of keys does.</summary>
    public Func<ReadOnlyMemory<byte>, T>? Read { private get; init; }

    public static ISerializer<T> ForValues(ISerializer<T> serializer) =>
        serializer is KeyStableSerializer<T> both ? both._values.Value : serializer;

    public void Serialize(T value, IBufferWriter<byte> output) => keys.Serialize(value, output);

    public T Deserialize(ReadOnlyMemory<byte> bytes) => Read is null ? keys.Deserialize(bytes) : Read(bytes);
}
