using System.Buffers;

namespace ClusterLog.Client;

/// <summary>
/// Converts keys or values to and from bytes; see <see cref="Serializers"/> for built-in implementations. Must be
/// thread safe. Exceptions propagate to the caller that produces or reads the record.
/// </summary>
/// <typeparam name="T">The type of the key or value.</typeparam>
public interface ISerializer<T>
{
    /// <summary>Serializes a value. Never called with null, which represents a missing key or value.</summary>
    void Serialize(T value, IBufferWriter<byte> output);

    /// <summary>
    /// Deserializes a value. The memory is never overwritten, and can share a buffer of up to 64 KiB with neighboring
    /// records.
    /// </summary>
    T Deserialize(ReadOnlyMemory<byte> bytes);
}
