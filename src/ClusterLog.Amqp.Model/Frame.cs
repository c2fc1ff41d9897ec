using System.Buffers;

namespace ClusterLog.Amqp.Model;

/// <summary><c>type u8, channel u16, size u32, payload, 0xCE</c>, big-endian. The payload is valid until the next read.</summary>
internal readonly record struct Frame(byte Type, int Channel, ReadOnlyMemory<byte> Payload)
{
    public const byte MethodType = 1;
    public const byte HeaderType = 2;
    public const byte BodyType = 3;
    public const byte HeartbeatType = 8;
    public const byte End = 0xCE;
    public const int OverheadBytes = 8;
    public const int BytesMin = 4096;
    public const int BytesMax = 128 * 1024;

    public static ReadOnlySpan<byte> ProtocolHeader => "AMQP\0\0\u0009\u0001"u8;

    /// <summary>Takes one frame off the buffer; false if it is incomplete.</summary>
    public static bool TryRead(ref ReadOnlySequence<byte> buffer, int bytesMax, out Frame frame)
    {
        frame = default;
        var reader = new SequenceReader<byte>(buffer);
        if (!reader.TryRead(out var type) || !reader.TryReadBigEndian(out short channel) || !reader.TryReadBigEndian(out int size))
        {
            return false;
        }

        // Like RabbitMQ, tolerate clients that leave the overhead out of frame-max.
        if ((uint)size > bytesMax || type is not (MethodType or HeaderType or BodyType or HeartbeatType))
        {
            throw new AmqpException(ReplyCode.FrameError, $"invalid frame of type {type} and {(uint)size} bytes; frame_max is {bytesMax}");
        }

        if (!reader.TryReadExact(size, out var payload) || !reader.TryRead(out var end))
        {
            return false;
        }

        frame = end == End
            ? new(type, (ushort)channel, payload.IsSingleSegment ? payload.First : payload.ToArray())
            : throw new AmqpException(ReplyCode.FrameError, $"a frame ends with {end} instead of {End}");
        buffer = reader.UnreadSequence;
        return true;
    }
}
