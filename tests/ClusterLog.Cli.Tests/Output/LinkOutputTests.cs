using ClusterLog.Cli.Commands.Links;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Cli.Tests.Output;

public sealed class LinkOutputTests
{
    private static readonly LinkDefinition Definition = new("dr", LinkProtocol.Kafka, ["kafka:9092"], ["*"]);
    private static readonly MirrorDescription Behind = new("a", MirrorState.Copying, [new(0, 5, 8, 1000, 1500)]);
    private static readonly MirrorDescription Unknown = new("b", MirrorState.Stopped, [new(0, 4, -1, 0, -1)]);

    [Fact]
    public void From_Lag_CountsUnpromotedTopicsAndIsUnknownIfOneIs()
    {
        var link = new LinkDescription(Definition, [Behind, Unknown], []) { IsDiscovered = true };
        var promoted = Unknown with { State = MirrorState.Promoted };
        var (known, unknown) = (LinkJson.From(link with { Mirrors = [Behind, Behind, promoted] }), LinkJson.From(link));
        Assert.Equal((6, 1.5), (known.LagRecords, known.LagSeconds));
        Assert.Equal((null, null), (unknown.LagRecords, unknown.LagSeconds));
    }

    [Theory]
    [InlineData(MirrorState.Copying, MirrorState.Promoted, "copying")]
    [InlineData(MirrorState.Copying, MirrorState.Stopped, "degraded")]
    [InlineData(MirrorState.Promoted, MirrorState.Stopped, "stopped")]
    public void From_State_IsCopyingOnlyWithoutAStoppedTopic(MirrorState first, MirrorState second, string expected)
    {
        MirrorDescription[] mirrors = [Behind with { State = first }, Unknown with { State = second }];
        Assert.Equal(expected, LinkJson.From(new(Definition, mirrors, [])).State);
    }

    [Fact]
    public void FindIncomplete_LagAtTheFence_CountsUnlessTheCheckFoundNoRecords()
    {
        Assert.Empty(PromotionChecklist.FindIncomplete([Behind], []));
        Assert.Single(PromotionChecklist.FindIncomplete([Behind], [new(FindingSeverity.Error, "source", "", "")]));
        Assert.Single(PromotionChecklist.FindIncomplete([Behind], [new(FindingSeverity.Warning, "topic", "a", "")]));
    }

    [Fact]
    public void Loss_Partitions_ShowOffsetCountAndTime()
    {
        var text = LinkText.Loss([MirrorJson.From(Behind), MirrorJson.From(Unknown)], Palette.Plain);
        Assert.Matches(@"a +0 +5 +3 +1970-01-01T00:00:01.000Z\nb +0 +4 +\? +any time", text);
        Assert.Contains("Missing: 3 records, and an unknown number in 1 partition.", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(MirrorStopReason.SourceRecreated)]
    [InlineData(MirrorStopReason.SourceDeleted)]
    public void Loss_SourceTopicGone_SaysThatANewOneWasNotCopied(MirrorStopReason reason)
    {
        var mirror = new MirrorDescription("a", MirrorState.Promoted, [new(0, 5, 5, 1000, 9)]) { StopReason = reason };
        Assert.Matches(
            @"(?s) 5 +\? .*Missing: an unknown number .* the new topic's records were not copied",
            LinkText.Loss([MirrorJson.From(mirror)], Palette.Plain));
    }

    [Fact]
    public void Topics_StoppedAndThenFailedOver_AdviseNothing()
    {
        var mirror = Unknown with { StopReason = MirrorStopReason.SourceDeleted, Message = "Resume it." };
        var failedOver = mirror with { State = MirrorState.Promoted, IsFailover = true };
        var text = LinkText.Topics([MirrorJson.From(mirror), MirrorJson.From(failedOver)], Palette.Plain);
        Assert.Matches(@"SourceDeleted: Resume it\.\n.* failed over after SourceDeleted\n", text);
    }

    [Fact]
    public void Describe_ControlCharacters_AreEscaped()
    {
        const string Text = "x\e[2J";
        var link = new LinkDescription(
            Definition with { Groups = [Text], User = Text },
            [Behind with { Message = Text }],
            [new(FindingSeverity.Warning, Text, Text, Text)])
        {
            Error = Text,
        };
        Assert.DoesNotContain('\e', LinkText.Describe(LinkJson.From(link), showsPartitions: true, Palette.Plain));
    }
}
