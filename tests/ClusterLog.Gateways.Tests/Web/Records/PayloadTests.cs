using System.Text;
using System.Text.Json;
using ClusterLog.Web.Records;

namespace ClusterLog.Gateways.Tests.Web.Records;

public sealed class PayloadTests
{
    [Theory]
    [InlineData("7b2261223a312e307d", "Json", "{\n  \"a\": 1.0\n}")]
    [InlineData("3c623e", "Text", "<b>")]
    [InlineData("225c756438303022", "Text", "\"\\ud800\"")]
    [InlineData("82a161c001c401ff", "MessagePack", "{\n  \"a\": null,\n  \"1\": \"0xff\"\n}")]
    [InlineData("cfffffffffffffffff", "MessagePack", "18446744073709551615")]
    [InlineData("c70563d27fffffff", "MessagePack", "\"extension 99: 0xd27fffffff\"")]
    [InlineData("dd7fffff41", "Hex", "0000  DD 7F FF FF 41                                   ....A")]
    public void View_NoFormat_DetectsIt(string hex, string format, string text) =>
        Assert.Equal(new(Enum.Parse<PayloadFormat>(format), text), PayloadView.Of(Convert.FromHexString(hex)));

    [Theory]
    [InlineData(PayloadView.DepthMax, true)]
    [InlineData(PayloadView.DepthMax + 1, false)]
    [InlineData(100_000, false)]
    public void View_DeepNesting_FallsBackWithANote(int depth, bool isParsed)
    {
        var json = PayloadView.Of(Encoding.UTF8.GetBytes(new string('[', depth) + new string(']', depth)), PayloadFormat.Json);
        var packed = PayloadView.Of((byte[])[.. Enumerable.Repeat((byte)0x91, depth), 1], PayloadFormat.MessagePack);

        Assert.Equal((isParsed, isParsed), (json.Format == PayloadFormat.Json, json.Note is null));
        Assert.Equal((isParsed, isParsed), (packed.Format == PayloadFormat.MessagePack, packed.Note is null));
        Assert.InRange(Math.Max(json.Text.Length, packed.Text.Length), 1, PayloadView.CharsMax);
    }

    [Fact]
    public void ViewAndDraft_MutatedPayloads_ArePrintableAndRoundTrip()
    {
        const string json = """{"a":[1,-2.5,"é😀\u001b",null,true],"b":{"c":18446744073}}""";
        byte[][] samples = [Encoding.UTF8.GetBytes(json), MessagePackText.Pack(JsonElement.Parse(json)), [.. "\uFEFFa\r\n"u8]];
        for (var seed = 0; seed < 1_500; seed++)
        {
            var random = new Random(seed);
            var bytes = samples[seed % samples.Length].Select(b => random.Next(25) == 0 ? (byte)random.Next(256) : b).ToArray();
            var shown = string.Concat(Enum.GetValues<PayloadFormat>().Select(format => PayloadView.Of(bytes, format).Text)) + PayloadView.Preview(bytes);

            Assert.False(shown.Any(c => char.IsControl(c) && c is not ('\n' or '\t')), $"seed {seed}");
            Assert.True(PayloadDraft.Of(bytes).ToBytes("It")!.Value.Span.SequenceEqual(bytes), $"seed {seed}");
        }
    }

    [Theory]
    [InlineData("9101", "[\n  1\n]")]
    [InlineData("91c401ff", "91c401ff")]
    [InlineData("610d0a", "610d0a")]
    public void Draft_Binary_IsJsonOnlyIfLossless(string hex, string text) => Assert.Equal(text, PayloadDraft.Of(Convert.FromHexString(hex)).Text);

    [Fact]
    public void Draft_NullEmptyOrLarge_IsKept()
    {
        Assert.Null(PayloadDraft.Of(null).ToBytes("It"));
        Assert.All([0, PayloadDraft.BytesMax, PayloadDraft.BytesMax + 1], size => Assert.Equal(size, PayloadDraft.Of(new byte[size]).ToBytes("It")?.Length));
    }

    [Theory]
    [InlineData("Json", "{", 1)]
    [InlineData("MessagePack", "[", 50_000)]
    [InlineData("Hex", "abc", 1)]
    [InlineData("Text", "é", PayloadDraft.BytesMax)]
    public void Draft_InvalidText_NamesTheField(string format, string text, int repeats)
    {
        var draft = new PayloadDraft { Format = Enum.Parse<PayloadFormat>(format), Text = string.Concat(Enumerable.Repeat(text, repeats)) };

        Assert.StartsWith("The key is ", Assert.Throws<ArgumentException>(() => draft.ToBytes("The key")).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"a":[1,-2.5,null,true,"é\n"]}""", """{"a":[1,-2.5,null,true,"é\n"]}""")]
    [InlineData("[1e3,18446744073709551615]", "[1000,18446744073709551615]")]
    public void Draft_MessagePack_KeepsTheValues(string typed, string shown) =>
        Assert.Equal(shown, PayloadView.Preview(new PayloadDraft { Format = PayloadFormat.MessagePack, Text = typed }.ToBytes("It")));
}
