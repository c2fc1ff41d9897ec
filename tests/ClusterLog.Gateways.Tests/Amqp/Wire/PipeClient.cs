using System.IO.Pipelines;
using System.Net;
using ClusterLog.Amqp.Connections;
using ClusterLog.Amqp.Model;
using ClusterLog.Gateways.Tests.Amqp.Clusters;

namespace ClusterLog.Gateways.Tests.Amqp.Wire;

/// <summary>Talks to a gateway through memory.</summary>
internal sealed class PipeClient : IDuplexPipe
{
    private readonly Pipe _requests = new(new(pauseWriterThreshold: 0, useSynchronizationContext: false));
    private readonly Pipe _responses = new(new(useSynchronizationContext: false));
    private readonly Task _serving;

    public PipeClient(AmqpGateway gateway, ReadOnlySpan<byte> sent)
    {
        _requests.Writer.AsStream().Write(sent);
        _serving = ServeAsync(gateway);
    }

    PipeReader IDuplexPipe.Input => _requests.Reader;

    PipeWriter IDuplexPipe.Output => _responses.Writer;

    public int Heartbeats { get; private set; }

    public void Send(FrameWriter frames) => _requests.Writer.AsStream().Write(frames.Written.Span);

    /// <summary>Skips frames up to a method, and returns its fields.</summary>
    public async Task<byte[]> ReadUntilAsync(Method method)
    {
        while (true)
        {
            var read = await _responses.Reader.ReadAsync().AsTask().WaitAsync(3 * Rabbit.Patience);
            var buffer = read.Buffer;
            while (Frame.TryRead(ref buffer, Frame.BytesMax, out var frame))
            {
                if (frame.Type == Frame.MethodType && (Method)new FieldReader(frame.Payload).Long() == method)
                {
                    var fields = frame.Payload[sizeof(int)..].ToArray();
                    _responses.Reader.AdvanceTo(buffer.Start);
                    return fields;
                }
            }

            Assert.False(read.IsCompleted, $"The connection ended without {method}.");
            _responses.Reader.AdvanceTo(buffer.Start, buffer.End);
        }
    }

    /// <summary>Reads until the gateway ends the connection, and returns the first error code, or 0.</summary>
    public async Task<ReplyCode> ReadToEndAsync(bool hangsUp = true)
    {
        ReplyCode code = 0;
        for (var isEnd = false; !isEnd;)
        {
            await (hangsUp || code != 0 ? _requests.Writer.CompleteAsync() : default);
            var read = await _responses.Reader.ReadAsync().AsTask().WaitAsync(3 * Rabbit.Patience);
            (var buffer, isEnd) = (read.Buffer, read.IsCompleted);
            while (!buffer.FirstSpan.SequenceEqual(Frame.ProtocolHeader) && Frame.TryRead(ref buffer, Frame.BytesMax, out var frame))
            {
                var fields = new FieldReader(frame.Payload);
                Heartbeats += frame.Type == Frame.HeartbeatType ? 1 : 0;
                code = code == 0 && frame.Type == Frame.MethodType && (Method)fields.Long() is Method.ConnectionClose or Method.ChannelClose ? (ReplyCode)fields.Short() : code;
            }

            _responses.Reader.AdvanceTo(buffer.Start, buffer.End);
        }

        await _requests.Reader.CompleteAsync();
        await _responses.Reader.CompleteAsync();
        await _serving;
        return code;
    }

    private async Task ServeAsync(AmqpGateway gateway)
    {
        try
        {
            await gateway.ServeAsync(this, IPAddress.Loopback, null, default, default);
        }
        finally
        {
            await _responses.Writer.CompleteAsync();
        }
    }
}
