using System.Buffers;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Tests.Serialization;
using MessagePack;

namespace ClusterLog.Protocol.Tests.Batches;

public sealed class RecordEncodingTests
{
    [Fact]
    public void Write_AtEverySizeBoundary_MatchesTheMessagePackPackage()
    {
        long[] deltas = [long.MinValue, -1, 0, 127, 128, 255, 256, 65535, 65536, 1L << 32];
        byte[]?[] fields = [null, [], Codec.Pattern(255), Codec.Pattern(256), Codec.Pattern(65535), Codec.Pattern(65536)];
        foreach (var (delta, key, value) in from d in deltas from k in fields from v in fields select (d, k, v))
        {
            var expected = MessagePackSerializer.Serialize((delta, key, value, Nil.Default),
                cancellationToken: TestContext.Current.CancellationToken);
            var output = new ArrayBufferWriter<byte>(1);
            RecordEncoding.Write(output, delta, MemoryOf(key), MemoryOf(value), []);
            Assert.True(output.WrittenSpan.SequenceEqual(expected), $"delta {delta}, key {key?.Length}, value {value?.Length}");
        }
    }

    private static ReadOnlyMemory<byte>? MemoryOf(byte[]? bytes) => bytes is null ? default(ReadOnlyMemory<byte>?) : bytes.AsMemory();
}
