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
}
