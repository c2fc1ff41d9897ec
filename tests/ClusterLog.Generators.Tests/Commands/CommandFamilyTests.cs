namespace ClusterLog.Generators.Tests.Commands;

public sealed class CommandFamilyTests
{
    private const string Family = """
        internal abstract record Root;
        [CommandFamily(typeof(Root), "a command")]
        internal static partial class Codec
        {
            [Command(60)] private static Root? ReadEnvelope(ref WireReader reader, int count) => null;
        }
        [Command(1)] internal sealed partial record First : Root;

        """;

    [Fact]
    public void Encode_EachFormOfCommand_GivesItsKindAndReadsBack()
    {
        (ISampleCommand Command, string Hex)[] cases =
        [
            (new Halt(), "9100"), (new Move(5), "920105"), (new Move(5) { IsFast = true }, "920205"),
            (new Turn(1), "9203FF"), (new Move(0), "9109"),
        ];
        foreach (var (command, hex) in cases)
        {
            var bytes = SampleCodec.Encode(command);
            Assert.Equal(hex, Convert.ToHexString(bytes.Span));
            Assert.Equal(command, SampleCodec.Decode(bytes, out _));
            Assert.False(SampleCodec.IsOfALaterVersion(bytes, out _));
        }
    }

    [Fact]
    public void Decode_UnknownTrailingField_IsSkipped() =>
        Assert.Equal(new Move(5), SampleCodec.Decode(Convert.FromHexString("930105C0"), out _));

    [Theory]
    [InlineData("9104", true)]
    [InlineData("9101", false)]
    [InlineData("9000", false)]
    [InlineData("9200C0", false)]
    [InlineData("C0", false)]
    public void Decode_UnknownOrMalformed_GivesTheReason(string hex, bool isLater)
    {
        Assert.Null(SampleCodec.Decode(Convert.FromHexString(hex), out var error));
        Assert.NotNull(error);
        Assert.Equal(isLater, SampleCodec.IsOfALaterVersion(Convert.FromHexString(hex), out _));
    }

    [Fact]
    public void Needed_GivesTheLevelOfTheKind()
    {
        Assert.Equal((1, ""), SampleCodec.Needed(new Halt()));
        Assert.Equal((2, "moving"), SampleCodec.Needed(new Move(5)));
        Assert.Equal((3, "moving fast"), SampleCodec.Needed(new Move(5) { IsFast = true }));
    }

    [Theory]
    [InlineData("[Command(1)]", "CLG020 at Second: 'First' and 'Second' both have kind 1")]
    [InlineData("[Command(60)]", "CLG020 at ReadEnvelope: 'Second' and 'ReadEnvelope' both have kind 60")]
    [InlineData("", "CLG021 at Second: 'Second' is a 'Root', so it needs exactly one [Command]")]
    [InlineData("[Command(2)] [Command(3)]", "CLG021 at Second")]
    [InlineData("[Command(2, Level = 3)]", "CLG022 at Second: Kind 2 of 'Second' needs both")]
    public void Generate_InvalidKind_IsACompileError(string attributes, string expected)
    {
        var errors = GeneratorRun.Errors($"{Family}{attributes} internal sealed partial record Second : Root;");
        Assert.StartsWith(expected, Assert.Single(errors), StringComparison.Ordinal);
    }
}
