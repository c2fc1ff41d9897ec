using System.Buffers;
using System.IO.Pipelines;
using ClusterLog.Amqp.Connections;
using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;

namespace ClusterLog.Amqp.Management;

/// <summary>
/// An AMQP channel without a socket, so that messages take exactly the path of an AMQP client's. Disposing it requeues
/// the unacknowledged messages. One call at a time.
/// </summary>
internal sealed class LocalChannel : IAsyncDisposable
{
    private const int Number = 1;

    /// <summary>What a parsed header takes besides its content.</summary>
    private const int HeaderOverheadBytes = 128;

    private readonly Pipe _replies = new(new(pauseWriterThreshold: 0, useSynchronizationContext: false));
    private readonly ConnectionState _state;
    private readonly ChannelTable _channels;
    private readonly CancellationTokenRegistration _aborted;
    private readonly ITimer _deadline;
    private readonly TimeSpan _timeout;
    private readonly Task _writing;
    private bool _isOpen;

    public LocalChannel(ManagementCall call)
    {
        var (gateway, host) = (call.Gateway, call.Host);
        _state = new(gateway.Options, gateway.Budget, gateway.Time) { User = call.User };
        _channels = new(_state, host, Number);
        _aborted = call.Aborted.Register(() => _state.Close(new(ReplyCode.ConnectionForced, "the request has ended")));

        // A publish to a full disk would wait without end.
        _timeout = 2 * host.Client.Options.RequestTimeout;
        _deadline = gateway.Time.CreateTimer(
            _ => _state.Close(new(ReplyCode.ConnectionForced, "the request timed out")),
            null,
            _timeout,
            Timeout.InfiniteTimeSpan);
        _writing = _state.Outbox.RunAsync(_replies.Writer, _state.Charge, gateway.Time, CancellationToken.None);
    }

    /// <summary>Sends a method, and returns the next one that the server sends.</summary>
    public async Task<(Method Method, FieldReader Fields)> CallAsync(
        Method method, Action<FrameWriter>? fields = null, Message? content = null)
    {
        if (!_isOpen)
        {
            _isOpen = true;
            await CallAsync(Method.ChannelOpen);
        }

        await SendAsync(method, fields, content);
        return await ReadMethodAsync();
    }

    public async Task SendAsync(Method method, Action<FrameWriter>? fields = null, Message? content = null)
    {
        var writer = new FrameWriter().Begin(Number, method);
        fields?.Invoke(writer);
        writer.End();
        content?.WriteContent(writer, Number, Frame.BytesMax);
        var frames = new ReadOnlySequence<byte>(writer.Written);
        while (Frame.TryRead(ref frames, Frame.BytesMax, out var frame))
        {
            var reader = new FieldReader(frame.Payload);
            await _channels.HandleAsync(frame, frame.Type == Frame.MethodType ? (Method)reader.Long() : method, reader);
        }

        _channels.Flush();
    }

    /// <summary>Skips content. Throws the reason if the server closes the channel.</summary>
    public async Task<(Method Method, FieldReader Fields)> ReadMethodAsync()
    {
        var frame = await ReadFrameAsync();
        while (frame.Type != Frame.MethodType)
        {
            frame = await ReadFrameAsync();
        }

        var fields = new FieldReader(frame.Payload);
        var method = (Method)fields.Long();
        return method == Method.ChannelClose
            ? throw new AmqpException((ReplyCode)fields.Short(), fields.Text().Split(" - ", 2)[^1])
            : (method, fields);
    }

    /// <summary>Reads the properties and the body that follow a method, and returns the memory they take.</summary>
    /// <param name="reserve">Gets that size before the body is allocated. Throws if there is no room.</param>
    public async Task<int> ReadContentAsync(Message message, Action<int> reserve)
    {
        var header = (await ReadFrameAsync()).Payload;
        var bodyBytes = (int)message.ReadHeader(header.Span);
        var heldBytes = bodyBytes + header.Length + (HeaderOverheadBytes * (message.Headers?.Count ?? 0));
        reserve(heldBytes);
        var body = new byte[bodyBytes];
        for (var received = 0; received < body.Length;)
        {
            var part = (await ReadFrameAsync()).Payload;
            part.CopyTo(body.AsMemory(received));
            received += part.Length;
        }

        message.Body = body;
        return heldBytes;
    }

    /// <summary>
    /// Keeps the channel open while a reply is sent, which has its own timeout. It then no longer ends with the
    /// request, because a client may disconnect as soon as it has the reply.
    /// </summary>
    public async Task<bool> KeepOpenDuringAsync(Func<Task<bool>> send)
    {
        await _aborted.DisposeAsync();
        _deadline.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        try
        {
            _state.Closing.ThrowIfCancellationRequested();
            return await send();
        }
        finally
        {
            _deadline.Change(_timeout, Timeout.InfiniteTimeSpan);
        }
    }

    /// <inheritdoc cref="AmqpChannel.ReturnUnacked"/>
    public void ReturnUnacked() => _channels.ReturnUnacked(Number);

    public async ValueTask DisposeAsync()
    {
        await _channels.DisposeAsync();
        await _aborted.DisposeAsync();
        await _deadline.DisposeAsync();
        lock (_state.Gate)
        {
            _state.Outbox.Complete();
        }

        await _writing;
        await _state.Cancelled;
        _state.Dispose();
        await _replies.Writer.CompleteAsync();
        await _replies.Reader.CompleteAsync();
    }

    private async Task<Frame> ReadFrameAsync()
    {
        while (true)
        {
            var buffer = (await _replies.Reader.ReadAsync(_state.Closing)).Buffer;
            var isComplete = Frame.TryRead(ref buffer, int.MaxValue, out var frame);
            frame = frame with { Payload = frame.Payload.ToArray() };
            _replies.Reader.AdvanceTo(buffer.Start, isComplete ? buffer.Start : buffer.End);
            if (isComplete && frame.Channel == Number)
            {
                return frame;
            }
        }
    }
}
