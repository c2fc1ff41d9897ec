using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Threading.Channels;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Client.Tests.Support;

/// <summary>A client's connection to a fake broker, read and answered with the real codecs.</summary>
internal sealed partial class FakeConnection : IAsyncDisposable
{
    private readonly Channel<(uint Id, ProduceRequest Request)> _produces =
        Channel.CreateUnbounded<(uint Id, ProduceRequest Request)>();

    private readonly SemaphoreSlim _writing = new(1);
    private readonly CancellationTokenSource _closing = new();
    private readonly List<Task> _longPolls = [];
    private readonly FakeCluster _cluster;
    private readonly FakeBroker _broker;
    private readonly NetworkStream _stream;
    private readonly Task _run;

    public FakeConnection(FakeCluster cluster, FakeBroker broker, Socket socket)
    {
        _cluster = cluster;
        _broker = broker;
        _stream = new NetworkStream(socket, ownsSocket: true);
        _run = Task.Run(RunAsync);
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _run;
    }

    private async Task RunAsync()
    {
        await Task.WhenAll(GuardAsync(ReadAsync()), GuardAsync(AnswerProducesAsync()));
        await Task.WhenAll(_longPolls);
    }

    private async Task GuardAsync(Task task)
    {
        try
        {
            await task;
        }
        catch (Exception error) when (error is IOException or SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // The connection has ended, by one side or the other.
        }

        await _closing.CancelAsync();
        await _stream.DisposeAsync();
    }

    private async Task ReadAsync()
    {
        var reader = PipeReader.Create(_stream);
        while (true)
        {
            var result = await reader.ReadAsync(_closing.Token);
            var buffer = result.Buffer;
            while (FrameReader.TryReadFrame(ref buffer, ProtocolLimits.FrameBytesMax, out var frame) == FrameStatus.Complete)
            {
                await DispatchAsync(frame.ToArray());
            }

            reader.AdvanceTo(buffer.Start, buffer.End);
            if (result.IsCompleted)
            {
                return;
            }
        }
    }

    private Task DispatchAsync(byte[] frame)
    {
        var reader = new WireReader(frame);
        Assert.True(RequestFrame.TryReadHeader(ref reader, out var header));
        switch (header.Api)
        {
            case ApiKey.Produce:
                Accept(header.CorrelationId, Body<ProduceRequest>(ref reader, header));
                return Task.CompletedTask;
            case ApiKey.ProduceMany:
                Accept(header.CorrelationId, Body<ProduceManyRequest>(ref reader, header));
                return Task.CompletedTask;
            case ApiKey.Fetch:
                _longPolls.Add(GuardLongPollAsync(AnswerFetchAsync(header.CorrelationId, Body<FetchRequest>(ref reader, header))));
                return Task.CompletedTask;
            case ApiKey.Handshake:
                return AnswerAsync(header.CorrelationId, new HandshakeResponse(
                    _broker.Id, "fake", "1.0", ProtocolLimits.FrameBytesMax, ProtocolLimits.RecordBytesMax, Apis));
            case ApiKey.WatchMetadata:
                _longPolls.Add(GuardLongPollAsync(AnswerWatchAsync(header.CorrelationId, Body<WatchMetadataRequest>(ref reader, header))));
                return Task.CompletedTask;
            case ApiKey.InitProducer:
                return AnswerAsync(header.CorrelationId, new InitProducerResponse(_cluster.TakeProducerId(), 0));
            case ApiKey.Metadata:
                return AnswerMetadataAsync(header.CorrelationId, Body<MetadataRequest>(ref reader, header));
            case ApiKey.ListOffsets:
                return AnswerAsync(header.CorrelationId, ListOffsets(Body<ListOffsetsRequest>(ref reader, header)));
            default:
                if ((DispatchGroup(ref reader, header) ?? DispatchQueue(ref reader, header)) is not { } answering)
                {
                    return DispatchAdminAsync(ref reader, header);
                }

                _longPolls.Add(GuardLongPollAsync(answering));
                return Task.CompletedTask;
        }
    }

    private void Accept(uint id, ProduceManyRequest many)
    {
        foreach (var one in many.Batches)
        {
            Accept(id++, new ProduceRequest(many.Topic, one.Partition, many.Acks, many.TimeoutMs, one.Batch)
            {
                Backlog = many.Backlog,
                TopicId = many.TopicId,
                IsTransactional = many.IsTransactional,
                PartitionCount = one.PartitionCount,
            });
        }
    }

    private void Accept(uint id, ProduceRequest produce)
    {
        _cluster.ProducedBatches.Enqueue(produce.Batch.ToArray());
        _produces.Writer.TryWrite((id, produce));
        _cluster.SignalChange();
    }

    private static T Body<T>(ref WireReader reader, in RequestHeader header)
        where T : IRequest<T>
    {
        Assert.True(RequestFrame.TryReadBody<T>(ref reader, header, out var body), reader.Error);
        return body;
    }

    private Task AnswerAsync<T>(uint id, T response)
        where T : IWireFields<T>
    {
        var output = new ArrayBufferWriter<byte>();
        using var scratch = new FrameBuffer();
        ResponseFrame.Write(output, scratch, id, response);
        return WriteAsync(output.WrittenMemory);
    }

    private Task RefuseAsync(uint id, ErrorCode error, LeaderHint? leader = null, int retryAfterMs = 0)
    {
        var output = new ArrayBufferWriter<byte>();
        using var scratch = new FrameBuffer();
        var body = new ErrorBody($"{error}, as the fake broker was told or found", retryAfterMs) { Leader = leader };
        ResponseFrame.WriteError(output, scratch, id, error, body);
        return WriteAsync(output.WrittenMemory);
    }

    private async Task WriteAsync(ReadOnlyMemory<byte> bytes)
    {
        if (_broker.IsFrozen)
        {
            if (_carriesHeartbeats)
            {
                _broker.HasDroppedHeartbeat.TrySetResult();
            }

            return;
        }

        await _writing.WaitAsync(_closing.Token);
        try
        {
            await _stream.WriteAsync(bytes, _closing.Token);
        }
        finally
        {
            _writing.Release();
        }
    }
}
