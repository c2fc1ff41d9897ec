using System.Buffers;
using ClusterLog.Client.Messages;

namespace ClusterLog.Client.Serializing;

/// <summary>
/// Memory that a record's key and value are serialized into, one behind the other. Each thread uses its own again and again.
/// </summary>
internal sealed class RecordBuffer : IBufferWriter<byte>
{
    // What a rare large record needed must not stay with a thread for ever.
    private const int RetainedBytesMax = 64 * 1024;
    private const int CapacityMin = 256;

    [ThreadStatic]
    private static RecordBuffer? _idle;

    private byte[] _array = new byte[CapacityMin];
    private int _written;

    /// <summary>This thread's buffer, empty; another one while that is in use.</summary>
    public static RecordBuffer Take()
    {
        var buffer = _idle ?? new RecordBuffer();
        _idle = null;
        buffer._written = 0;
        return buffer;
    }

    /// <summary>Nobody reads the memory any more. Any thread.</summary>
    public void Return()
    {
        if (_array.Length <= RetainedBytesMax)
        {
            _idle = this;
        }
    }

    /// <summary>The record with this key and value, and the name of the value's type.</summary>
    public ProducerRecord Write<TKey, TValue>(
        in ProducerRecord record, TKey? key, ISerializer<TKey> keys, TValue? value, ISerializer<TValue> values)
    {
        if (key is not null)
        {
            keys.Serialize(key, this);
        }

        var keyBytes = _written;
        value = !typeof(TValue).IsValueType && value is Tombstone ? default : value;
        if (value is not null)
        {
            KeyStableSerializer<TValue>.ForValues(values).Serialize(value, this);
        }

        // Only now does the memory not move any more.
        return record with
        {
            Key = key is null ? default(ReadOnlyMemory<byte>?) : _array.AsMemory(0, keyBytes),
            Value = value is null ? default(ReadOnlyMemory<byte>?) : _array.AsMemory(keyBytes, _written - keyBytes),
            Headers = value is null ? record.Headers : TypeName.OfValue(value).AddTo(record.Headers),
        };
    }

    public void Advance(int count) => _written += count;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        var needed = _written + Math.Max(sizeHint, 1);
        if (_array.Length < needed)
        {
            Array.Resize(ref _array, Math.Max(needed, _array.Length * 2));
        }

        return _array.AsMemory(_written);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;
}
