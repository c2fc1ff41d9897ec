using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Threads;

namespace ClusterLog.Client.Connections;

/// <summary>
/// Cuts a stream of bytes into frames. Many small frames come with one read, and stay where they are; a large one is read straight into memory
/// of its own, so at most its beginning is copied. One reader at a time.
/// </summary>
internal sealed class FrameReceiver
{
    private const int BufferBytes = 64 * 1024;
    private const int LargeStepBytes = 512 * 1024;

    private readonly Stream _stream;
    private readonly BrokerAddress _broker;
    private readonly int _frameBytesMax;
    private readonly byte[] _buffer = GC.AllocateUninitializedArray<byte>(BufferBytes);

    // Invariant: 0 <= _start <= _end <= _buffer.Length; the bytes between are read and not yet handed out.
    private int _start;
    private int _end;

    public FrameReceiver(BrokerAddress broker, Stream stream, int frameBytesMax)
    {
        _broker = broker;
        _stream = stream;
        _frameBytesMax = frameBytesMax;
    }

    /// <summary>
    /// The frame that was received last; empty at the end of the stream. Its memory is the caller's to keep, or to give back
    /// (<see cref="FrameMemory"/>), unless <see cref="IsLent"/>.
    /// </summary>
    public ReadOnlyMemory<byte> Frame { get; private set; }

    /// <summary>Whether the frame lies where it was read, and is gone with the next.</summary>
    public bool IsLent { get; private set; }

    /// <summary>Receives the next <see cref="Frame"/>. Throws for one that is empty or too large, and for half a frame.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask ReceiveAsync(CancellationToken cancellationToken)
    {
        Frame = default;
        while (_end - _start < FrameReader.PrefixBytes)
        {
            var count = await _stream.ReadAsync(MakeRoom(), cancellationToken).ConfigureAwait(false);
            if (count == 0 && _end == _start)
            {
                return;
            }

            Advance(count);
        }

        var length = TakeLength();
        IsLent = length <= _end - _start;
        if (IsLent)
        {
            Frame = _buffer.AsMemory(_start, length);
            _start += length;
            return;
        }

        if (length > ProtocolLimits.LargeBytesMin)
        {
            Frame = await ReadLargeAsync(length, cancellationToken).ConfigureAwait(false);
            return;
        }

        var frame = FrameMemory.Rent(length);
        await ReadIntoAsync(frame, cancellationToken).ConfigureAwait(false);
        Frame = frame;
    }

    private int TakeLength()
    {
        var length = BinaryPrimitives.ReadUInt32LittleEndian(_buffer.AsSpan(_start));
        if (length == 0 || length > (uint)_frameBytesMax)
        {
            if (_buffer.AsSpan(_start, FrameReader.PrefixBytes).SequenceEqual("HTTP"u8))
            {
                // It is too long for any frame, and what comes of taking a broker's HTTP port for its client port.
                throw new ClusterLogException(
                    ErrorCode.MalformedRequest, $"{_broker} is an HTTP port. Use the broker's client port instead.");
            }

            throw new ClusterLogException(
                ErrorCode.FrameTooLarge,
                $"Broker {_broker} sent a frame of {length} bytes; this client accepts 1 to {_frameBytesMax}.");
        }

        _start += FrameReader.PrefixBytes;
        return (int)length;
    }

    // A gateway's client shares its socket threads with the broker.
    private async Task<Memory<byte>> ReadLargeAsync(int length, CancellationToken cancellationToken)
    {
        await SocketThread.Leave();
        Memory<byte> frame = FrameMemory.Rent(length);
        for (var start = 0; start < length; start += LargeStepBytes)
        {
            var part = frame.Slice(start, Math.Min(LargeStepBytes, length - start));
            await ReadIntoAsync(part, cancellationToken).ConfigureAwait(false);
            await SocketThread.Leave();
        }

        return frame;
    }

    private async ValueTask ReadIntoAsync(Memory<byte> rest, CancellationToken cancellationToken)
    {
        while (true)
        {
            var count = Math.Min(rest.Length, _end - _start);
            _buffer.AsSpan(_start, count).CopyTo(rest.Span);
            _start += count;
            rest = rest[count..];
            if (rest.IsEmpty)
            {
                return;
            }

            // What is left of a small frame is read through the buffer, since the next frames often come with it.
            if (rest.Length >= BufferBytes / 2)
            {
                await _stream.ReadExactlyAsync(rest, cancellationToken).ConfigureAwait(false);
                return;
            }

            Advance(await _stream.ReadAsync(MakeRoom(), cancellationToken).ConfigureAwait(false));
        }
    }

    private Memory<byte> MakeRoom()
    {
        _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
        (_start, _end) = (0, _end - _start);
        return _buffer.AsMemory(_end);
    }

    private void Advance(int count) =>
        _end += count > 0 ? count : throw new EndOfStreamException("The connection closed in the middle of a frame.");
}
