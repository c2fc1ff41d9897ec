using System.Buffers;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Testing;

namespace ClusterLog.Protocol.Tests;

/// <summary>
/// Every batch passes here at least twice. Limits are the same for all sizes, so that nobody can copy a batch into memory
/// of its own unseen.
/// </summary>
public sealed class GarbageTests : IDisposable
{
    /// <summary>The response, its partition with the topic's name, and the lists that hold both.</summary>
    private const int FetchResponseBytesMax = 450;

    private readonly FrameBuffer _scratch = new();
    private readonly NameCache _names = new();
    private readonly ArrayBufferWriter<byte> _output = new(1 << 20);

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(100)]
    [InlineData(64 << 10)]
    public void CheckABatch_OfAnySize_AllocatesNothing(int bytes)
    {
        var batch = Batch(bytes);
        Assert.True(RecordBatchValidator.Validate(batch).IsValid);
        Assert.Equal(0, Garbage.BytesPerCall(() => RecordBatchValidator.Validate(batch)));
        Assert.Equal(0, Garbage.BytesPerCall(() => Crc32C.Compute(batch)));
    }

    [Theory]
    [InlineData(100)]
    [InlineData(64 << 10)]
    public void WriteAndReadAProduceRequest_OfAnySize_AllocatesNothing(int bytes)
    {
        var request = new ProduceRequest("topic", 0, Acks.All, 0, new ReadOnlySequence<byte>(Batch(bytes)));
        Assert.Equal(0, Garbage.BytesPerCall(() => Write(request)));
        var frame = Cut(_output.WrittenMemory);
        Assert.Equal(0, Garbage.BytesPerCall(() => ReadRequest(frame)));
    }

    [Theory]
    [InlineData(100)]
    [InlineData(64 << 10)]
    public void WriteAndReadAFetchResponse_OfAnySize_AllocatesTheResponseOnly(int bytes)
    {
        var response = new FetchResponse(
            [new FetchedPartition("topic", 0, ErrorCode.None, 1, 0, [new ReadOnlySequence<byte>(Batch(bytes))])]);
        Assert.Equal(0, Garbage.BytesPerCall(() => Write(response)));
        var frame = Cut(_output.WrittenMemory);
        Assert.InRange(Garbage.BytesPerCall(() => ReadResponse(frame)), 1, FetchResponseBytesMax);
    }

    private static byte[] Batch(int bytes)
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(timestamp: 0, key: null, new byte[bytes]);
        return builder.Build().ToArray();
    }

    private void ReadRequest(in ReadOnlySequence<byte> frame)
    {
        var reader = new WireReader(frame) { Names = _names };
        Assert.True(RequestFrame.TryReadHeader(ref reader, out var header));
        Assert.True(RequestFrame.TryReadBody<ProduceRequest>(ref reader, header, out _));
    }

    private static void ReadResponse(in ReadOnlySequence<byte> frame)
    {
        var reader = new WireReader(frame);
        Assert.True(ResponseFrame.TryReadHeader(ref reader, out var header));
        Assert.True(ResponseFrame.TryReadBody<FetchResponse>(ref reader, header, out _));
    }

    private static ReadOnlySequence<byte> Cut(ReadOnlyMemory<byte> bytes)
    {
        var buffer = new ReadOnlySequence<byte>(bytes);
        Assert.Equal(FrameStatus.Complete, FrameReader.TryReadFrame(ref buffer, 1 << 20, out var frame));
        return frame;
    }

    private void Write(ProduceRequest request)
    {
        _output.ResetWrittenCount();
        RequestFrame.Write(_output, _scratch, 1, request);
    }

    private void Write(FetchResponse response)
    {
        _output.ResetWrittenCount();
        ResponseFrame.Write(_output, _scratch, 1, response);
    }
}
