using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Transports;

namespace ClusterLog.Protocol.Tests.Transports;

public sealed class SocketWriterTests : IDisposable
{
    private const int HangsAfterMs = 60_000;

    // Far more than the sockets hold.
    private const int BlockingBytes = 64 << 20;

    private readonly Socket _near = new(SocketType.Stream, ProtocolType.Tcp);
    private readonly NetworkStream _far;
    private readonly SocketWriter _writer;

    public SocketWriterTests()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _near.Connect(listener.LocalEndpoint);
        _far = new NetworkStream(listener.AcceptSocket(), ownsSocket: true);
        _writer = new SocketWriter(_near);
    }

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _near.Dispose();
        _far.Dispose();
    }

    [Theory(Timeout = HangsAfterMs)]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(2_000)] // More than one call to the system takes.
    public async Task Flush_OfWrittenAndBorrowedBytes_SendsAllInOrder(int pairs)
    {
        var random = new Random(pairs);
        for (var flush = 0; flush < 2; flush++)
        {
            var expected = new ArrayBufferWriter<byte>();
            for (var i = 0; i < 2 * pairs; i++)
            {
                var bytes = new byte[random.Next(2 * TransportWriter.BorrowedBytesMin)];
                random.NextBytes(bytes);
                expected.Write(bytes);
                if (i % 2 == 0)
                {
                    _writer.Write(bytes);
                }
                else
                {
                    _writer.Borrow(bytes);
                }
            }

            Assert.Equal(expected.WrittenCount, _writer.UnflushedBytes);
            var found = await FlushAndReadAsync();
            Assert.True(expected.WrittenSpan.SequenceEqual(found));
        }
    }

    [Theory(Timeout = HangsAfterMs)]
    [InlineData(TransportWriter.BorrowedBytesMin - 1, 0)]
    [InlineData(TransportWriter.BorrowedBytesMin, 1)]
    public async Task Frame_WithABatch_CopiesItOnlyIfItIsShort(int batchBytes, byte expected)
    {
        var batch = new byte[batchBytes];
        using var frame = new FrameBuffer();
        frame.AppendBulk(new ReadOnlySequence<byte>(batch));
        FrameWriter.Write(_writer, frame);

        batch[^1] = 1;

        Assert.Equal(expected, (await FlushAndReadAsync())[^1]);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Flush_ThatWaits_EndsWhenCancelled()
    {
        using var cancellation = new CancellationTokenSource();
        var flushing = BeginBlockedFlush(cancellation.Token);

        await cancellation.CancelAsync();

        await Assert.ThrowsAsync<OperationCanceledException>(() => flushing);
        Assert.Equal(0, _writer.UnflushedBytes);
    }

    [Theory(Timeout = HangsAfterMs)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Flush_ThatWaits_FailsWhenAnEndIsClosed(bool isOwn)
    {
        var flushing = BeginBlockedFlush(Cancelled);

        (isOwn ? _near : _far.Socket).Dispose();

        await Assert.ThrowsAsync<SocketException>(() => flushing);
    }

    private Task<FlushResult> BeginBlockedFlush(CancellationToken cancellationToken)
    {
        _writer.Write("head"u8);
        _writer.Borrow(new byte[BlockingBytes]);
        var flushing = _writer.FlushAsync(cancellationToken).AsTask();
        Assert.False(flushing.IsCompleted);
        return flushing;
    }

    private async Task<byte[]> FlushAndReadAsync()
    {
        var found = new byte[_writer.UnflushedBytes];
        await Task.WhenAll(_writer.FlushAsync(Cancelled).AsTask(), _far.ReadAtLeastAsync(found, found.Length, true, Cancelled).AsTask());
        return found;
    }
}
