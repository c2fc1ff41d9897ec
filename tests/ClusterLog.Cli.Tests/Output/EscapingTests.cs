using System.Text;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;

namespace ClusterLog.Cli.Tests.Output;

public sealed class EscapingTests
{
    [Fact]
    public void Table_ControlCharacters_AreEscapedAndColumnsStayAligned()
    {
        var (table, text) = (new TextTable("NAME", "RACK"), new StringBuilder());
        table.Add("a\e\nb", "c\t");
        table.AppendTo(text, Palette.Plain);

        Assert.Equal("NAME        RACK\na\\u001b\\nb  c\\t\n", text.ToString());
    }

    [Fact]
    public void Paint_ControlCharacters_AreEscapedInsideTheColour() =>
        Assert.Equal("\e[1m\\u001b[2J\e[0m", Palette.Ansi.Paint(Tone.Strong, "\e[2J"));

    [Fact]
    public void Error_ControlCharacters_AreEscaped() =>
        Assert.Equal(@"error: a\u001b b.", ErrorText.Line(new ErrorReport(null, "a\e\nb", null), Palette.Plain));

    [Fact]
    public void Subscription_ControlCharactersInPatternAndFilter_AreEscaped() => Assert.StartsWith(
        "s: to topics a,\\nb\nfilter=x='\\u001b\\n'\n",
        SubscriptionText.Describe(new SubscriptionDescription("s", "a,\nb", [new("filter", "x='\e\n'")], []), Palette.Plain),
        StringComparison.Ordinal);

    [Fact]
    public async Task DeadLetter_ControlCharactersInTheReason_AreEscaped()
    {
        using var stream = new MemoryStream();
        var output = new OutputBuffer(stream);
        using var writer = new DeadLetterWriter(output);
        writer.Write(new ConsumedRecord(new("t", 0), default, default, null, null, [RecordHeader.Text("clusterlog.failed.reason", "a\e\nb")]));
        await output.FlushAsync(TestContext.Current.CancellationToken);

        Assert.Equal("-/-@-\t-\ta\\u001b b\t\n", Encoding.UTF8.GetString(stream.ToArray()));
    }
}
