using ClusterLog.Storage.Records;

namespace ClusterLog.Storage.Tests;

/// <summary>What storage adds to the protocol's checksum.</summary>
public sealed class Crc32CTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    [InlineData((16 << 10) - 1)]
    [InlineData(16 << 10)]
    [InlineData((16 << 10) + 255)]
    [InlineData(100_001)]
    public void AppendAndCopy_AtAnyAlignment_IsACopyAndItsChecksum(int length)
    {
        const byte Untouched = 0xEE;
        var source = new byte[length + 7];
        new Random(length).NextBytes(source);
        var target = GC.AllocateArray<byte>(length + 128, pinned: true);
        for (var at = 0; at < 64; at++)
        {
            var bytes = source.AsSpan(at % 7, length);
            target.AsSpan().Fill(Untouched);

            var checksum = Crc32C.AppendAndCopy(12_345, bytes, target.AsSpan(at));

            Assert.Equal(Crc32C.AppendWithoutFolding(12_345, bytes), checksum);
            Assert.True(bytes.SequenceEqual(target.AsSpan(at, length)));
            Assert.False(target.AsSpan(0, at).ContainsAnyExcept(Untouched));
            Assert.False(target.AsSpan(at + length).ContainsAnyExcept(Untouched));
        }
    }

    [Fact]
    public void AppendAndCopy_ToTooShortATarget_Throws() =>
        Assert.Throws<ArgumentOutOfRangeException>(() => Crc32C.AppendAndCopy(0, new byte[20_000], new byte[19_999]));
}
