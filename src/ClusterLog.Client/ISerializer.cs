using System.Buffers;

namespace ClusterLog.Client;

/// <summary>
/// Turns keys or values of one type into bytes and back; <see cref="Serializers"/> has some. Must be thread safe. What it throws
/// comes to the caller who sends or reads the record.
/// </summary>
/// <typeparam name="T">The type.</typeparam>
public interface ISerializer<T>
{
    /// <summary>Writes a value, which is not null: null is a record without key or value, and nobody is asked about it.</summary>
    void Serialize(T value, IBufferWriter<byte> output);

    /// <summary>Reads a value back. The memory stays as it is; it may hold that of some records beside it, 64 KiB at most.</summary>
    T Deserialize(ReadOnlyMemory<byte> bytes);
}
