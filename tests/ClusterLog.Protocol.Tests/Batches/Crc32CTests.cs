using System.Text;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Protocol.Tests.Batches;

public class Crc32CTests
{
    [Fact]
    public void Compute_OfKnownVectors_IsAsInRfc3720()
    {
        Assert.Equal(0u, Crc32C.Compute([]));
        Assert.Equal(0x8A9136AAu, Crc32C.Compute(new byte[32]));
        Assert.Equal(0x62A8AB43u, Crc32C.Compute(Enumerable.Repeat((byte)0xFF, 32).ToArray()));
        Assert.Equal(0x46DD794Eu, Crc32C.Compute(Enumerable.Range(0, 32).Select(i => (byte)i).ToArray()));
        Assert.Equal(0x113FDB5Cu, Crc32C.Compute(Enumerable.Range(0, 32).Select(i => (byte)(31 - i)).ToArray()));
        Assert.Equal(0xE3069283u, Crc32C.Compute(Encoding.ASCII.GetBytes("123456789")));
    }

    [Fact]
    public void Compute_OfAnyLength_IsAsBitByBit()
    {
        var bytes = new byte[40_000];
        new Random(5).NextBytes(bytes);
        int[] lengths = [.. Enumerable.Range(0, 70), .. Enumerable.Range(505, 530), 4095, 4096, 12_287, 12_288, 12_289, 12_295, 24_576, 24_583, 36_864, 40_000];
        foreach (var length in lengths)
        {
            var part = bytes.AsSpan(bytes.Length - length);
            Assert.Equal(BitByBit(part), Crc32C.Compute(part));
            Assert.Equal(BitByBit(part), Crc32C.AppendWithoutFolding(0, part));
        }
    }

    [Fact]
    public void Append_OfParts_IsAsOfTheWhole()
    {
        var bytes = new byte[40_000];
        new Random(6).NextBytes(bytes);
        var whole = Crc32C.Compute(bytes);
        foreach (var at in new[] { 0, 1, 7, 12_288, 20_000, 39_999, 40_000 })
        {
            Assert.Equal(whole, Crc32C.Append(Crc32C.Compute(bytes.AsSpan(0, at)), bytes.AsSpan(at)));
        }
    }

    private static uint BitByBit(ReadOnlySpan<byte> bytes)
    {
        var crc = uint.MaxValue;
        foreach (var value in bytes)
        {
            crc ^= value;
            for (var bit = 0; bit < 8; bit++)
            {
                crc = (crc & 1) != 0 ? (crc >> 1) ^ 0x82F63B78 : crc >> 1;
            }
        }

        return ~crc;
    }
}
