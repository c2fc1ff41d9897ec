using System.Text;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Tests.Text;

public sealed class PrintableTextTests
{
    [Fact]
    public void Escape_MixedText_ChangesOnlyControlCharacters() =>
        Assert.Equal(@"é😀\ \r\n\t\u001b[2J\u009b\u202e", PrintableText.Escape("é😀\\ \r\n\t\u001b[2J\u009b\u202e"));

    [Fact]
    public void Escape_EveryCharacter_LeavesNoControlAndIsIdempotent()
    {
        var escaped = PrintableText.Escape(string.Concat(Enumerable.Range(0, 0x10000).Select(code => (char)code)));

        Assert.DoesNotContain(escaped, char.IsControl);
        Assert.Same(escaped, PrintableText.Escape(escaped));
    }

    [Theory]
    [InlineData("12345678", "12345678")]
    [InlineData("123456789", "12345...")]
    [InlineData("123456\n", @"123456\n")]
    [InlineData("1234567\n", "12345...")]
    [InlineData("1234😀789", "1234...")]
    public void Shorten_Text_FitsTheLimitWithWholeCharacters(string text, string expected) =>
        Assert.Equal(expected, PrintableText.Shorten(text, 8));

    [Theory]
    [InlineData("x", 1_000)]
    [InlineData("\e", 200)]
    [InlineData("😀", 100_000)]
    [InlineData("😀x", 100_000)]
    public void ForError_LongMessage_KeepsBothEndsAsValidText(string unit, int count)
    {
        var message = PrintableText.ForError($"Topic '{string.Concat(Enumerable.Repeat(unit, count))}' is invalid.");

        Assert.InRange(message.Length, PrintableText.ErrorLengthMax - 4, PrintableText.ErrorLengthMax);
        Assert.Matches(@"^Topic '\P{Cc}+\.\.\.\P{Cc}+' is invalid\.$", message);
        Assert.DoesNotContain(Rune.ReplacementChar, message.EnumerateRunes());
        Assert.Same(message, PrintableText.ForError(message));
    }
}
