using System.Buffers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Tests.Serialization;

public sealed class NameCacheTests
{
    private readonly NameCache _names = new();

    [Fact]
    public void ReadName_OfTheSameBytesAgain_GivesTheSameString() =>
        Assert.Same(Read(new(Encode("orders"))), Read(new(Encode("orders"))));

    [Fact]
    public void ReadName_OfMoreNamesThanPlaces_GivesEachItsOwnText()
    {
        string[] names = [.. Enumerable.Range(0, 5000).Select(static number => $"topic-{number}")];
        Assert.All(names.Concat(names), name => Assert.Equal(name, Read(new(Encode(name)))));
    }

    [Fact]
    public void ReadName_OfWhatIsNotKept_ReadsItAsAnyString()
    {
        var (foreign, tooLong) = ("Bestellungen f\u00fcr heute", new string('n', 256));
        Assert.Equal(foreign, Read(new(Encode(foreign))));
        Assert.Equal(tooLong, Read(new(Encode(tooLong))));
        Assert.Equal("orders", Read(Codec.Split(Encode("orders"), 3)));
    }

    [Theory]
    [InlineData(new byte[] { 0xa1, 0xff })]
    [InlineData(new byte[] { 0xa2, 0x61 })]
    [InlineData(new byte[] { 0x01 })]
    public void ReadName_OfNoText_FailsAsReadStringDoes(byte[] bytes)
    {
        var plain = new WireReader(bytes);
        var cached = new WireReader(bytes) { Names = _names };
        Assert.Equal(plain.ReadString(), cached.ReadName());
        Assert.False(cached.Ok);
        Assert.Equal(plain.Error, cached.Error);
    }

    private static byte[] Encode(string text)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.Write(text);
        writer.Flush();
        return output.WrittenSpan.ToArray();
    }

    private string Read(ReadOnlySequence<byte> bytes)
    {
        var reader = new WireReader(bytes) { Names = _names };
        var name = reader.ReadName();
        Assert.True(reader.Ok && reader.End, reader.Error);
        return name;
    }
}
