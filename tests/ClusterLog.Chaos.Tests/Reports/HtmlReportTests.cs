using System.Text.RegularExpressions;
using System.Xml.Linq;
using ClusterLog.Chaos.Judging;
using ClusterLog.Chaos.Reports;
using ClusterLog.Chaos.Tests.Judging;

namespace ClusterLog.Chaos.Tests.Reports;

public class HtmlReportTests
{
    [Fact]
    public void Write_GoodRun_ShowsWhatTheSummarySays()
    {
        using var run = RecordedRun.Good(static run => run.WorkOnTwo().EndWork(3, letters: 2).Fault("kill", "broker 2", 1, 3).Fault("cut", "1 to 3", 2, 2));
        var page = Write(run, run.Judge());
        Assert.Contains("Every promise held", page, StringComparison.Ordinal);
        Assert.Contains("<strong>3</strong><span>records acknowledged</span>", page, StringComparison.Ordinal);
        Assert.Contains("2 faults of 2 kinds", page, StringComparison.Ordinal);
        Assert.All(["kill", "cut"], kind => Assert.Contains($"<tr><th>{kind}</th>", page, StringComparison.Ordinal));
        Assert.Equal(2, Regex.Count(page, "class=\"fault\""));
        Assert.Equal(2, Regex.Count(page, "class=\"shade\""));
    }

    [Fact]
    public void Write_BrokenPromise_ComesFirstWithItsExample()
    {
        using var run = RecordedRun.Good();
        var page = Write(run, run.Judge((0, 10), (1, 11)));
        Assert.Contains("A promise was broken", page, StringComparison.Ordinal);
        var first = page[page.IndexOf("<li ", StringComparison.Ordinal)..];
        Assert.StartsWith("<li class=\"broken\">", first, StringComparison.Ordinal);
        Assert.Contains("value 12 of producer 1", first[..first.IndexOf("</li>", StringComparison.Ordinal)], StringComparison.Ordinal);
    }

    [Fact]
    public void Write_TextThatIsMarkup_IsShownAsText()
    {
        const string Text = "</script><img src=x onerror=alert(1)>\"&";
        using var run = RecordedRun.Good(static run => run.Fault(Text, Text, 1, 2).Fail(Text, Text));
        var page = Write(run, run.Judge());
        Assert.DoesNotContain("<img", page, StringComparison.Ordinal);
        Assert.Equal(2, Regex.Count(page, "</script>"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Write_AnyRun_NeedsNothingElseAndIsWellFormed(bool hasRecords)
    {
        using var run = hasRecords ? RecordedRun.Good() : new RecordedRun();
        var page = Write(run, run.Judge([]));
        Assert.DoesNotMatch("(?i)(src|href)\\s*=|url\\(|@import|http", page);
        Assert.DoesNotContain("NaN", page, StringComparison.Ordinal);
        var drawing = Regex.Match(page, "<svg id=\"timeline\".*?</svg>", RegexOptions.Singleline).Value;
        Assert.NotEmpty(XElement.Parse(drawing).Elements());
    }

    private static string Write(RecordedRun run, Verdict verdict)
    {
        HtmlReport.Write(run.Folder, verdict);
        return File.ReadAllText(run.Folder.Report);
    }
}
