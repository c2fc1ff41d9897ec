using ClusterLog.Protocol.Serialization;
using MessagePack;

namespace ClusterLog.Protocol.Tests.Serialization;

/// <summary>What a peer may not make a reader do.</summary>
public sealed class WireLimitsTests
{
    private static readonly WireLimits Tight = new()
    {
        DepthMax = 3, StringBytesMax = 4, BinaryBytesMax = 5, CollectionCountMax = 6,
    };

    [Theory]
    [InlineData("a461616161", nameof(WireStatus.Ok))]
    [InlineData("a5", nameof(WireStatus.Malformed))]
    [InlineData("dbffffffff", nameof(WireStatus.Malformed))]
    [InlineData("db7fffffff", nameof(WireStatus.Malformed))]
    [InlineData("c4050102030405", nameof(WireStatus.Ok))]
    [InlineData("c406", nameof(WireStatus.Malformed))]
    [InlineData("c6ffffffff", nameof(WireStatus.Malformed))]
    [InlineData("c705010102030405", nameof(WireStatus.Ok))]
    [InlineData("c70601", nameof(WireStatus.Malformed))]
    [InlineData("d801", nameof(WireStatus.Malformed))]
    [InlineData("c9ffffffff01", nameof(WireStatus.Malformed))]
    [InlineData("96010101010101", nameof(WireStatus.Ok))]
    [InlineData("97", nameof(WireStatus.Malformed))]
    [InlineData("ddffffffff", nameof(WireStatus.Malformed))]
    [InlineData("87", nameof(WireStatus.Malformed))]
    [InlineData("dfffffffff", nameof(WireStatus.Malformed))]
    public void Skip_LengthAtAndOverLimit_IsDecidedByTheHeaderAlone(string hex, string status) =>
        Assert.Equal(status, SkipStatus(Codec.Bytes(hex), Tight).ToString());

    [Theory]
    [InlineData("91919101", nameof(WireStatus.Ok))]
    [InlineData("91919190", nameof(WireStatus.Ok))]
    [InlineData("9191919101", nameof(WireStatus.Malformed))]
    [InlineData("81018101810101", nameof(WireStatus.Ok))]
    [InlineData("810181018101810101", nameof(WireStatus.Malformed))]
    [InlineData("930191920102", nameof(WireStatus.NeedMoreData))]
    public void Skip_DepthAtAndOverLimit_CountsOpenCollections(string hex, string status) =>
        Assert.Equal(status, SkipStatus(Codec.Bytes(hex), Tight).ToString());

    [Fact]
    public void Skip_MillionOpenArrays_IsMalformedAndNeedsNoStack()
    {
        var bytes = new byte[1_000_000];
        bytes.AsSpan().Fill(0x91);
        Assert.Equal(WireStatus.Malformed, SkipStatus(bytes, WireLimits.Default));
        Assert.Equal(
            WireStatus.Malformed,
            SkipStatus(bytes, new WireLimits { DepthMax = WireLimits.DepthCeiling }));
    }

    [Theory]
    [InlineData("dd000fffff01")]
    [InlineData("df0007ffff0101")]
    [InlineData("9301")]
    public void ReadCollectionHeader_MoreElementsThanBytes_NeedsMoreDataAndReturnsZero(string hex)
    {
        var count = Codec.Read(Codec.Bytes(hex), (ref reader) =>
            reader.PeekType() == MessagePackType.Map ? reader.ReadMapHeader() : reader.ReadArrayHeader());
        Assert.Equal((0, WireStatus.NeedMoreData, 0L), (count.Value, count.Status, count.Consumed));
    }

    [Fact]
    public void ReadMapHeader_HalfOfAPair_NeedsMoreData()
    {
        Assert.Equal(WireStatus.NeedMoreData, Codec.Read(
            Codec.Bytes("82010101"), (ref reader) => reader.ReadMapHeader()).Status);
        Assert.Equal(2, Codec.Read(Codec.Bytes("8201010101"), (ref reader) => reader.ReadMapHeader()).Value);
    }

    [Fact]
    public void ReadString_OverLimit_AllocatesOnlyTheError()
    {
        var input = new byte[5];
        Codec.Bytes("db7fffffff").CopyTo(input, 0);
        SkipStatus(input, WireLimits.Default);
        var before = GC.GetAllocatedBytesForCurrentThread();
        var reader = new WireReader(input.AsMemory());
        var text = reader.ReadString();
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        Assert.Equal((string.Empty, WireStatus.Malformed), (text, reader.Status));
        Assert.InRange(allocated, 0, 4096);
        Assert.Equal("At byte 0: expected a string of at most 1048576, found one of 2147483647.", reader.Error);
    }

    [Fact]
    public void Limits_OutOfRange_Throw()
    {
        Assert.Throws<ArgumentOutOfRangeException>(() => new WireLimits { DepthMax = 0 });
        Assert.Throws<ArgumentOutOfRangeException>(() => new WireLimits { DepthMax = 257 });
        Assert.Throws<ArgumentOutOfRangeException>(() => new WireLimits { StringBytesMax = -1 });
        Assert.Throws<ArgumentOutOfRangeException>(() => new WireLimits { BinaryBytesMax = -1 });
        Assert.Throws<ArgumentOutOfRangeException>(() => new WireLimits { CollectionCountMax = -1 });
    }

    private static WireStatus SkipStatus(byte[] bytes, WireLimits limits)
    {
        var reader = new WireReader(bytes.AsMemory(), limits);
        reader.Skip();
        Assert.Equal(reader.Ok ? bytes.Length : 0, reader.Consumed);
        return reader.Status;
    }
}
