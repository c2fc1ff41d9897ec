using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Wire;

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
    private int _size;
    private int _received;
    private int _heldBytes;

    public bool IsExpectingContent => _message is not null;

    public void Begin(FieldReader reader)
    {
        reader.Short();
        _last = (reader.Text(_last.Exchange), reader.Text(_last.Key));
        (_isMandatory, var isImmediate, _, _, _) = reader.Bits();
        _message = isImmediate ? throw new AmqpException(ReplyCode.NotImplemented, "immediate=true") : new(_last.Exchange, _last.Key);
    }

    /// <summary>Returns the complete message. A body of one frame refers to that frame's memory.</summary>
    public Publication? Add(in Frame frame)
    {
        if (_message is null || frame.Type != (_heldBytes == 0 ? Frame.HeaderType : Frame.BodyType))
        {
            throw new AmqpException(ReplyCode.UnexpectedFrame, $"unexpected content frame of type {frame.Type}");
        }

        if (frame.Type == Frame.HeaderType)
        {
            var (size, sizeMax) = (_message.ReadHeader(frame.Payload.Span), connection.Options.MessageBytesMax);
            _size = size <= (ulong)sizeMax ? (int)size : throw AmqpException.Precondition($"message size {size} is larger than max size {sizeMax}");
            connection.Hold(_heldBytes = _size + frame.Payload.Length + OverheadBytes + (128 * (_message.Headers?.Count ?? 0)));
        }
        else if (frame.Payload.Length > _size - _received)
        {
            throw new AmqpException(ReplyCode.FrameError, $"the body is longer than the announced {_size} bytes");
        }
        else if (frame.Payload.Length == _size)
        {
            (_message.Body, _received) = (frame.Payload, _size);
        }
        else
        {
            _message.Body = _body ??= new byte[_size];
            frame.Payload.CopyTo(_body.AsMemory(_received));
            _received += frame.Payload.Length;
        }

        if (_received < _size)
        {
            return null;
        }

        var publication = new Publication(_message, _isMandatory, _heldBytes);
        Reset();
        return publication;
    }

    public void Reset()
    {
        connection.Hold(-_heldBytes);
        (_message, _body, _received, _heldBytes) = (null, null, 0, 0);
    }
}
