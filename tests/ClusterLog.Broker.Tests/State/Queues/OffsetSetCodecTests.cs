using System.Buffers;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.Tests.State.Queues;

public sealed class OffsetSetCodecTests
{
    private static readonly string Full = "c400";

    // Offsets 1 and 4095 of a chunk.
    private static readonly string Sparse = "c50200" + "02" + new string('0', 1020) + "80";

    [Fact]
    public void Write_OfASet_GivesGoldenBytesThatReadBack()
    {
        var set = new OffsetSet();
        set.Add(4_096, 8_192);
        set.Add(12_289, 12_290);
        set.Add(16_383, 16_384);
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        OffsetSetCodec.Write(ref writer, set);
        writer.Flush();
        Assert.Equal("92" + "9201" + Full + "9203" + Sparse, Convert.ToHexStringLower(output.WrittenSpan));
        Assert.Equal(set.Ranges, Read(Convert.ToHexString(output.WrittenSpan), 0, 20_000, out var error).Ranges);
        Assert.Null(error);
    }

    [Theory]
    [InlineData("91" + "91" + "01", "an array of at least 2 fields")]
    [InlineData("92" + "9201c400" + "9201c400", "chunk 2 or later")]
    [InlineData("91" + "92ffc400", "chunk 1 or later")]
    [InlineData("91" + "92cf7fffffffffffffffc400", "chunk 9223372036854775807")]
    [InlineData("91" + "9201c40101", "with 0 or 512 bytes")]
    [InlineData("91" + "9201c400", "offsets 5000 to 19999")]
    [InlineData("91" + "9204c400", "offsets 5000 to 19999")]
    public void Read_OfBytesThatAreNoSuchSet_SaysWhatIsWrong(string hex, string expected)
    {
        Read(hex, 5_000, 20_000, out var error);
        Assert.Contains(expected, Assert.IsType<string>(error), StringComparison.Ordinal);
    }

    [Fact]
    public void Read_OfAChunkWithoutOffsets_IsRefused()
    {
        Read("91" + "9201" + "c50200" + new string('0', 1024), 0, 20_000, out var error);
        Assert.Contains("some in each chunk", Assert.IsType<string>(error), StringComparison.Ordinal);
    }

    private static OffsetSet Read(string hex, long first, long end, out string? error)
    {
        var reader = new WireReader(Convert.FromHexString(hex));
        var set = new OffsetSet();
        OffsetSetCodec.Read(ref reader, set, first, end);
        error = reader.Error;
        return set;
    }
}
