using System.Buffers;
using System.IO.Pipelines;
using ClusterLog.Broker.Hosting.Native;
using ClusterLog.Features;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Simulation.Brokers;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Simulation.Sites;

/// <summary>Serves any native request in one broker process, with the product's codecs and API table.</summary>
internal sealed class NativeEndpoint(BrokerLife life)
{
    private static readonly PipeOptions OnThisThread =
        new(readerScheduler: PipeScheduler.Inline, writerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 0);

    private readonly RequestDispatcher _dispatcher = new(life.Services.Shared, BrokerFeatures.All);

    // A connection has one request at a time, because a second reply could move its writer to the thread pool.
    private readonly Stack<(ClientConnection, PipeReader)> _idle = [];

    public async Task<Answer<TResponse>> ServeAsync<TRequest, TResponse>(TRequest request)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse>
    {
        var (connection, replies) = _idle.Count > 0 ? _idle.Pop() : Connect();
        var frame = new ArrayBufferWriter<byte>();
        using (var scratch = new FrameBuffer())
        {
            RequestFrame.Write(frame, scratch, correlationId: 1, request);
        }

        _dispatcher.Dispatch(connection, new(frame.WrittenMemory[FrameReader.PrefixBytes..]));
        var read = await replies.ReadAsync();
        var reply = read.Buffer.Slice(FrameReader.PrefixBytes).ToArray();
        replies.AdvanceTo(read.Buffer.End);
        _idle.Push((connection, replies));
        return Decode<TResponse>(reply) with { Bytes = reply.Length, From = life };
    }

    private (ClientConnection, PipeReader) Connect()
    {
        var pipe = new Pipe(OnThisThread);
        var transport = new DefaultConnectionContext("simulated") { Transport = new Duplex(pipe.Reader, pipe.Writer) };
        var connection = new ClientConnection(transport, _dispatcher, life.Services.Shared) { HasShakenHands = true };
        connection.Caller.WantsIds = true;
        connection.Caller.ReadsKafkaBatches = true;
        WriteReplies(connection);
        return (connection, pipe.Reader);
    }

    private static async void WriteReplies(ClientConnection connection) => await connection.Replies.RunAsync();

    private static Answer<TResponse> Decode<TResponse>(ReadOnlyMemory<byte> reply)
        where TResponse : IWireFields<TResponse>
    {
        var reader = new WireReader(reply);
        _ = ResponseFrame.TryReadHeader(ref reader, out var header);
        if (header.Error == ErrorCode.None && ResponseFrame.TryReadBody(ref reader, header, out TResponse body))
        {
            return new(ErrorCode.None, "") { Body = body };
        }

        return ResponseFrame.TryReadBody(ref reader, header, out ErrorBody error)
            ? new(header.Error, error.Message)
            : throw new InvalidDataException($"A {typeof(TResponse).Name} is malformed: {reader.Error}");
    }

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
