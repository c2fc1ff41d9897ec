using System.Buffers;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using MessagePack;

namespace ClusterLog.Generators.Tests.Records;

/// <summary>Runs the generated codecs of the sample records. Bytes are shown as JSON.</summary>
public class GeneratedCodecTests
{
    private delegate void Writer<in T>(ref WireWriter writer, T value);

    [Fact]
    public void CompositeFields_HaveTheirLayout()
    {
        var value = new Shapes(
            new(7), new(1, 2), [[3], []], [("a", null), ("b", 4)], [new("k", new(1, Color.Red))], [0xff], null);

        var bytes = Encode(Shapes.Write, value);
        var reader = new WireReader(bytes);

        Assert.Equal(
            """[7,1,2,[[3],[]],[["a",null],["b",4]],[["k",[1,1]]],"/w==",null]""", ToJson(bytes));
        Assert.Equal(bytes, Encode(Shapes.Write, Shapes.Read(ref reader)));
        Assert.True(reader.Ok && reader.End);
    }

    [Fact]
    public void InlineElements_ShareOneArray_WhichMustHoldWholeElements()
    {
        Assert.Equal("[[1,2,3,4]]", ToJson(Encode(Flat.Write, new Flat([new(1, 2), new(3, 4)]))));
        Assert.Equal([new(1, 2), new(3, 4)], Decode(Flat.Read, "[[1,2,3,4]]").Value.Pairs);
        Assert.Contains("2 values for each entry", Decode(Flat.Read, "[[1,2,3],4]").Error, StringComparison.Ordinal);
    }

    [Fact]
    public void OptionalFields_AreWrittenUpToTheLastThatIsSet()
    {
        AssertLayout("[1]", new(1));
        AssertLayout("[1,0]", new(1, Epoch: 0));
        AssertLayout("""[1,-1,"r",false]""", new(1) { Rack = "r" });
        AssertLayout("""[1,-1,"",true]""", new(1) { IsDraining = true });
        AssertLayout("""[1,-1,"",false,null,0]""", new(1) { Last = 0 });
        Assert.Equal("[1]", ToJson(Encode(Tail.Write, new Tail(1) { Local = 2 })));

        static void AssertLayout(string json, Tail value)
        {
            Assert.Equal(json, ToJson(Encode(Tail.Write, value)));
            Assert.Equal((value, null), Decode(Tail.Read, json));
        }
    }

    [Fact]
    public void UnknownFieldsAndIncompleteGroups_AreSkipped()
    {
        Assert.Equal((new Tail(1, 2), null), Decode(Tail.Read, """[1,2,"r"]"""));
        Assert.Equal((new Tail(1) { Last = 3 }, null), Decode(Tail.Read, """[1,-1,"",false,null,3,["later"]]"""));
    }

    [Fact]
    public void Nil_IsRejectedWhereNullMeansAbsent() =>
        Assert.EndsWith("found nil.", Decode(Tail.Read, """[1,-1,"",false,null,null]""").Error);

    [Theory]
    [InlineData("[1]", "expected an array of at least 2 fields, found one of 1.")]
    [InlineData("[1,1,1]", "expected no further fields, found 1.")]
    [InlineData("[0,1]", "expected number from 1 to 9, found 0.")]
    [InlineData("[10,1]", "expected number from 1 to 9, found 10.")]
    [InlineData("[1,2]", "expected a known color, found 2.")]
    [InlineData("[1,257]", "expected an unsigned integer of 8 bits, found 257.")]
    [InlineData("[5,1]", "expected any number but 5, found 5.")]
    public void InvalidValues_FailTheReader(string json, string error) =>
        Assert.EndsWith(error, Decode(Limited.Read, json).Error);

    [Fact]
    public void FieldCodec_ReceivesEarlierFields()
    {
        Assert.Equal("[10,2]", ToJson(Encode(Relative.Write, new Relative(10, 12))));
        Assert.Equal((new Relative(10, 12), null), Decode(Relative.Read, "[10,2]"));
    }

    private static byte[] Encode<T>(Writer<T> write, T value)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        write(ref writer, value);
        writer.Flush();
        return output.WrittenSpan.ToArray();
    }

    private static (T Value, string? Error) Decode<T>(WireList.ReadEntry<T> read, string json)
    {
        var reader = new WireReader(MessagePackSerializer.ConvertFromJson(json));
        var value = read(ref reader);
        Assert.True(!reader.Ok || reader.End);
        return (value, reader.Error);
    }

    private static string ToJson(byte[] bytes) => MessagePackSerializer.ConvertToJson(bytes);
}
