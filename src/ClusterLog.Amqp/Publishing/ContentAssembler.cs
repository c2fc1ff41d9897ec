using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;
using ClusterLog.Protocol.Threads;

namespace ClusterLog.Amqp.Publishing;

/// <summary>Joins a channel's basic.publish, content header and body frames into a message.</summary>
internal sealed class ContentAssembler(ConnectionState connection)
{
    /// <summary>What a message's objects take beside its bytes, about.</summary>
    private const int OverheadBytes = 512;

    private (string Exchange, string Key) _last = ("", "");
    private Message? _message;
    private bool _isMandatory;
    private byte[]? _body;
    private IncomingBodies.Reservation? _large;
    private int _size;
    private int _received;
    private int _heldBytes;

    public bool IsExpectingContent => _message is not null;

    private bool IsLarge => _size > connection.Options.SmallBodyBytesMax;

    public void Begin(FieldReader reader)
    {
        reader.Short();
        _last = (reader.Text(_last.Exchange), reader.Text(_last.Key));
        (_isMandatory, var isImmediate, _, _, _) = reader.Bits();
        _message = isImmediate ? throw new AmqpException(ReplyCode.NotImplemented, "immediate=true") : new(_last.Exchange, _last.Key);
    }

    /// <summary>Takes a content header. Completes when there is memory for the body.</summary>
    public ValueTask AddHeaderAsync(in Frame frame)
    {
        if (_message is null || _heldBytes != 0)
        {
            throw Unexpected(frame);
        }

        var (size, sizeMax) = (_message.ReadHeader(frame.Payload.Span), connection.Options.MessageBytesMax);
        _size = size <= (ulong)sizeMax
            ? (int)size
            : throw AmqpException.Precondition($"message size {size} is larger than configured max size {sizeMax}");
        var bytes = frame.Payload.Length + OverheadBytes + (128 * (_message.Headers?.Count ?? 0));
        if (IsLarge || connection.MustWaitForMemory)
        {
            return new(ReserveAsync(bytes));
        }

        connection.HoldMessage(_heldBytes = bytes + _size);
        return default;
    }

    /// <summary>Takes a body frame. A body of one frame refers to that frame's memory.</summary>
    public void AddBody(in Frame frame)
    {
        if (_message is null || _heldBytes == 0)
        {
            throw Unexpected(frame);
        }

        if (frame.Payload.Length > _size - _received)
        {
            throw new AmqpException(ReplyCode.FrameError, $"the body is longer than the announced {_size} bytes");
        }

        if (frame.Payload.Length == _size && !IsLarge)
        {
            (_message.Body, _received) = (frame.Payload, _size);
            return;
        }

        _message.Body = _body ??= GC.AllocateUninitializedArray<byte>(_size);
        frame.Payload.CopyTo(_body.AsMemory(_received));
        _received += frame.Payload.Length;
        connection.Incoming.ReceivedBytes += IsLarge ? frame.Payload.Length : 0;
    }

    /// <summary>The message if it is complete. The caller then releases its <see cref="Publication.Large"/>.</summary>
    public Publication? TryTake()
    {
        if (_received < _size)
        {
            return null;
        }

        var publication = new Publication(_message!, _isMandatory, _heldBytes) { Large = _large };
        _large = null;
        Reset();
        return publication;
    }

    public void Reset()
    {
        connection.HoldMessage(-_heldBytes);
        _large?.Release();
        (_message, _body, _large, _received, _heldBytes) = (null, null, null, 0, 0);
    }

    private static AmqpException Unexpected(in Frame frame) =>
        new(ReplyCode.UnexpectedFrame, $"unexpected content frame of type {frame.Type}");

    private async Task ReserveAsync(int headerBytes)
    {
        connection.BeforePause?.Invoke();
        await connection.VerifyRoutesAsync();
        await connection.WaitForMemoryAsync();
        if (IsLarge)
        {
            PoolHeadroom.Raise();
            _large = await connection.Incoming.ReserveAsync(_size);
        }

        connection.HoldMessage(_heldBytes = headerBytes + (IsLarge ? 0 : _size));
    }
}
