using ClusterLog.Protocol.Compression;
using FsCheck;
using FsCheck.Fluent;
using IronSnappy;

namespace ClusterLog.Protocol.Tests.Compression;

/// <summary>Checks the Snappy codec against an independent implementation and malformed blocks.</summary>
[Collection(AloneCollection.Name)]
public class SnappyBlockTests
{
    [Fact]
    public void TryCompress_OfAnything_IsReadByAnotherImplementation() => Check.One(
        Config.QuickThrowOnFailure.WithMaxTest(300),
        Prop.ForAll(Gen.Choose(0, int.MaxValue).ToArbitrary(), seed =>
        {
            var bytes = Samples.Of(new Random(seed));
            var block = new byte[(bytes.Length * 2) + 100];
            Assert.True(SnappyBlock.TryCompress(bytes, block, out var written));
            Assert.Equal(bytes, Snappy.Decode(block.AsSpan(0, written)));
        }));

    [Fact]
    public void TryDecompress_OfAnotherImplementationsBlocks_ReadsThem() => Check.One(
        Config.QuickThrowOnFailure.WithMaxTest(300),
        Prop.ForAll(Gen.Choose(0, int.MaxValue).ToArbitrary(), seed =>
        {
            var bytes = Samples.Of(new Random(seed));
            var back = new byte[bytes.Length];
            Assert.True(SnappyBlock.TryDecompress(Snappy.Encode(bytes), back));
            Assert.Equal(bytes, back);
        }));

    [Theory]
    [InlineData("0500616104000000", "the copy of four bytes begins where nothing is")]
    [InlineData("05", "nothing follows")]
    [InlineData("0510616263", "a literal is cut off")]
    [InlineData("05F4FF", "a length is cut off")]
    [InlineData("05FCFFFFFFFF61", "a literal has 4 GiB")]
    [InlineData("0500610100", "a distance of 0")]
    [InlineData("0500610102", "a distance of 2, behind 1 byte")]
    [InlineData("0500611F01000000", "a copy has more bytes than there is room")]
    [InlineData("8580808080808005", "the length does not end")]
    public void TryDecompress_OfABlockThatBreaksARule_Fails(string block, string rule) =>
        Assert.False(SnappyBlock.TryDecompress(Convert.FromHexString(block), new byte[5]), rule);

    [Fact]
    public void TryDecompress_OfEachKindOfCopy_CopiesIt()
    {
        // "ab", then four bytes from 2 back by each of the three ways to write it.
        var back = new byte[14];
        Assert.True(SnappyBlock.TryDecompress(Convert.FromHexString("0E0461620102" + "0E0200" + "0F02000000"), back));
        Assert.Equal("ababababababab"u8.ToArray(), back);
    }
}
