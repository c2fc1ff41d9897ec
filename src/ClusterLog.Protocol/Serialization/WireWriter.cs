using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using MessagePack;

namespace ClusterLog.Protocol.Serialization;

/// <summary>
/// A <see cref="MessagePackWriter"/> restricted to the protocol's types, with strict UTF-8. Writes the smallest encodings and allocates
/// nothing. It holds a span of the output from construction on: others may write to the output only after it has written a value and
/// been flushed. Pass it by reference.
/// </summary>
internal ref struct WireWriter(IBufferWriter<byte> output)
{
    // The library replaces an unpaired surrogate with U+FFFD, which would store a different name than the one given.
    private static readonly UTF8Encoding StrictUtf8 = new(false, throwOnInvalidBytes: true);

    private readonly IBufferWriter<byte> _output = output;
    private MessagePackWriter _writer = new(output);

    public void WriteNil() => _writer.WriteNil();

    public void Write(bool value) => _writer.Write(value);

    public void Write(long value) => _writer.Write(value);

    public void Write(ulong value) => _writer.Write(value);

    public void Write(float value) => _writer.Write(value);

    public void Write(double value) => _writer.Write(value);

    /// <summary>Writes a string, or nil for null.</summary>
    /// <exception cref="ArgumentException">The string has an unpaired surrogate.</exception>
    public void Write(string? value)
    {
        if (value is null)
        {
            _writer.WriteNil();
            return;
        }

        var length = StrictUtf8.GetByteCount(value);
        _writer.WriteStringHeader(length);
        _writer.Advance(StrictUtf8.GetBytes(value, _writer.GetSpan(length)));
    }

    public void WriteArrayHeader(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        _writer.WriteArrayHeader(count);
    }

    public void WriteMapHeader(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        _writer.WriteMapHeader(count);
    }

    public void WriteBinary(scoped ReadOnlySpan<byte> value)
    {
        _writer.WriteBinHeader(value.Length);
        WriteRaw(value);
    }

    public void WriteBinary(in ReadOnlySequence<byte> value) => _writer.Write(value);

    /// <summary>Writes a binary. An <see cref="IZeroCopyOutput"/> refers to the bytes; any other copies them.</summary>
    public void WriteBinaryZeroCopy(in ReadOnlySequence<byte> value)
    {
        if (_output is not IZeroCopyOutput references)
        {
            WriteBinary(value);
            return;
        }

        WriteBinaryHeader(checked((int)value.Length));
        Flush();
        references.AppendBulk(value);
    }

    /// <summary>
    /// Writes the header of a binary whose payload bypasses the output buffer. <see cref="MessagePackWriter.WriteBinHeader"/> reserves
    /// room for the payload too, which would grow every connection's buffer to the size of its largest batch.
    /// </summary>
    public void WriteBinaryHeader(int length)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        var (code, width) = length switch
        {
            <= byte.MaxValue => (MessagePackCode.Bin8, 1),
            <= ushort.MaxValue => (MessagePackCode.Bin16, 2),
            _ => (MessagePackCode.Bin32, 4),
        };
        var header = _writer.GetSpan(1 + sizeof(int));
        header[0] = code;
        BinaryPrimitives.WriteInt32BigEndian(header[1..], length << (8 * (sizeof(int) - width)));
        _writer.Advance(1 + width);
    }

    /// <summary>Copies bytes to the output unchanged. Unlike the library's method, it accepts stack memory.</summary>
    public void WriteRaw(scoped ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(_writer.GetSpan(bytes.Length));
        _writer.Advance(bytes.Length);
    }

    /// <summary>Commits what was written to the output. More values may follow.</summary>
    public void Flush() => _writer.Flush();
}
