using ClusterLog.Protocol.Compression;
using FsCheck;
using FsCheck.Fluent;

namespace ClusterLog.Protocol.Tests.Compression;

[Collection(AloneCollection.Name)]
public class RecordCompressionTests
{
    public static TheoryData<CompressionType> All => [.. Enum.GetValues<CompressionType>().Where(type => type != CompressionType.None)];

    [Theory]
    [MemberData(nameof(All))]
    public void TryDecompress_OfWhatWasCompressed_GivesItBack(CompressionType compression)
    {
        Check.One(
            Config.QuickThrowOnFailure.WithMaxTest(200),
            Prop.ForAll(Gen.Choose(0, int.MaxValue).ToArbitrary(), seed =>
            {
                var records = Samples.Of(new Random(seed));
                var block = Compress(compression, records);
                var back = new byte[records.Length];
                Assert.True(RecordCompression.TryDecompress(compression, block, back));
                Assert.Equal(records, back);
            }));
    }

    /// <summary>Whatever comes, the call returns, and nothing is written beyond the room that it was given.</summary>
    [Theory]
    [MemberData(nameof(All))]
    public void TryDecompress_OfDamagedBlocks_StaysInItsRoom(CompressionType compression)
    {
        Check.One(
            Config.QuickThrowOnFailure.WithMaxTest(500),
            Prop.ForAll(Gen.Choose(0, int.MaxValue).ToArbitrary(), seed =>
            {
                var random = new Random(seed);
                var records = Samples.Of(random);
                var block = Compress(compression, records);
                for (var i = random.Next(1, 4); i > 0; i--)
                {
                    block[random.Next(block.Length)] = (byte)random.Next(256);
                }

                var room = new byte[records.Length + 64];
                RecordCompression.TryDecompress(compression, block.AsSpan(0, random.Next(block.Length + 1)), room.AsSpan(32, records.Length));
                Assert.All(room[..32].Concat(room[^32..]), value => Assert.Equal(0, value));
            }));
    }

    [Theory]
    [MemberData(nameof(All))]
    public void TryDecompress_OfMoreOrLessThanIsExpected_Fails(CompressionType compression)
    {
        var block = Compress(compression, new byte[100_000]);
        Assert.False(RecordCompression.TryDecompress(compression, block, new byte[99_999]));
        Assert.False(RecordCompression.TryDecompress(compression, block, new byte[100_001]));
        Assert.False(RecordCompression.TryDecompress(compression, block.AsSpan(0, block.Length / 2), new byte[100_000]));
        Assert.False(RecordCompression.TryDecompress(compression, [], new byte[1]));
    }

    [Theory]
    [MemberData(nameof(All))]
    public void TryCompress_WithoutEnoughRoom_Fails(CompressionType compression)
    {
        var noise = new byte[70_000];
        new Random(3).NextBytes(noise);
        foreach (var length in new[] { 1, 5, 100, 65_537, noise.Length })
        {
            Assert.False(RecordCompression.TryCompress(compression, noise.AsSpan(0, length), new byte[length - 1], out _));
        }

        var text = new byte[1000];
        var block = Compress(compression, text);
        for (var room = 0; room < block.Length; room++)
        {
            Assert.False(RecordCompression.TryCompress(compression, text, new byte[room], out _));
        }
    }

    [Theory]
    [InlineData(CompressionType.Snappy)]
    [InlineData(CompressionType.Lz4)]
    [InlineData(CompressionType.Zstd)]
    [InlineData(CompressionType.Brotli)]
    public void TryCompress_AndBack_AllocatesNothing(CompressionType compression)
    {
        var records = Samples.Of(new Random(5));
        var (block, back) = (new byte[records.Length * 2], new byte[records.Length]);
        RecordCompression.TryCompress(compression, records, block, out var written);
        RecordCompression.TryDecompress(compression, block.AsSpan(0, written), back);
        var before = GC.GetAllocatedBytesForCurrentThread();
        RecordCompression.TryCompress(compression, records, block, out written);
        RecordCompression.TryDecompress(compression, block.AsSpan(0, written), back);

        // Brotli and Snappier allocate a fixed-size state object per call, whatever the input size.
        var bytesMax = compression switch { CompressionType.Brotli => 500, CompressionType.Snappy => 128, _ => 0 };
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, bytesMax);
    }

    [Theory]
    [InlineData(CompressionType.Snappy, "80808080040061")]
    [InlineData(CompressionType.Zstd, "28B52FFDA00000004009000061")]
    public void TryDecompress_BlockThatClaimsOneGibibyte_FailsWithoutAllocatingIt(CompressionType compression, string block)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.False(RecordCompression.TryDecompress(compression, Convert.FromHexString(block), new byte[100]));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
    }

    [Fact]
    public void TryDecompress_Lz4MatchWithOffsetZero_ExposesNoPreviousBufferContents()
    {
        // One literal, a match of 18 bytes at offset 0, and 12 literals.
        byte[] block = [0x1E, 1, 0, 0, 0xC0, .. new byte[12]];
        var records = Enumerable.Repeat((byte)0xAA, 31).ToArray();
        RecordCompression.TryDecompress(CompressionType.Lz4, block, records);
        Assert.DoesNotContain((byte)0xAA, records);
    }

    private static byte[] Compress(CompressionType compression, byte[] records)
    {
        var block = new byte[(records.Length * 2) + 100];
        Assert.True(RecordCompression.TryCompress(compression, records, block, out var written));
        return block[..written];
    }
}
