using System.Net.Sockets;
using ClusterLog.Protocol.Transports;

namespace ClusterLog.Protocol.Tests.Transports;

public sealed class CoalescingWriterTests
{
    private const int Chunk = CoalescingWriter.ChunkBytes;

    [Fact]
    public async Task Flush_OfRandomPieces_WritesFullChunksInOrder()
    {
        int[] sizes = [0, 1, 40, TransportWriter.BorrowedBytesMin, Chunk - 1, Chunk, Chunk + 1, 3 * Chunk];
        using var unconnected = new Socket(SocketType.Stream, ProtocolType.Tcp);
        using var stream = new RecordingStream();
        var writer = new CoalescingWriter(stream, unconnected);
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var expected = new List<byte>();
            foreach (var size in random.GetItems(sizes, seed % 8))
            {
                var piece = new byte[size];
                random.NextBytes(piece);
                expected.AddRange(piece);
                writer.Borrow(piece);
            }

            stream.Writes.Clear();
            await writer.FlushAsync(TestContext.Current.CancellationToken);

            var chunks = expected.ToArray().Chunk(Chunk).Select(static chunk => Convert.ToBase64String(chunk));
            Assert.True(chunks.SequenceEqual(stream.Writes), $"seed {seed}");
        }
    }

    private sealed class RecordingStream : MemoryStream
    {
        public List<string> Writes { get; } = [];

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await Task.Yield();
            Writes.Add(Convert.ToBase64String(buffer.Span));
        }
    }
}
