using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Copying;
using ClusterLog.Links.Rounds;
using ClusterLog.Links.Status;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Links.Tests.Status;

public sealed class LinkStatusTests
{
    [Fact]
    public void Response_With50000FailingPartitions_FitsAPeersControlBudget()
    {
        var partitions = Enumerable.Range(1, 50_000).Select(static group =>
            Report(group, end: 4_000_000_000, error: $"Partition {group} cannot be read."));

        var bytes = PeerMessage.Encode(StatusResponse.Of(new([.. partitions], 0, ""), controller: null));

        Assert.InRange(bytes.Length, 0, 3 << 19);
        var status = new LinkStatus([(1, PeerMessage.Decode<StatusResponse>(bytes))]);
        Assert.Equal("Partition 7 cannot be read.", status.PositionOf(Partition(7)).Error);
        Assert.NotEmpty(status.PositionOf(Partition(50_000)).Error);
    }

    [Fact]
    public void Status_TwoLeadersAndASilentBroker_TakesTheLaterReportAndLeavesTheRestUnknown()
    {
        var status = new LinkStatus([(1, Response(end: 5)), (2, Response(end: 9)), (3, Response(end: 7)), (4, null)]);

        Assert.Equal(9, status.PositionOf(Partition(1)).EndOffset);
        Assert.Null(status.PositionOf(Partition(2)).LagRecords);

        static StatusResponse Response(long end) => StatusResponse.Of(new([Report(1, end)], 0, ""), controller: null);
    }

    [Theory]
    [InlineData(-1, false)]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void Describe_IsDiscovered_OnlyWithEveryMirrorThatTheControllerFound(int found, bool expected)
    {
        var link = new LinkInfo(1, new("l", LinkProtocol.Kafka, ["a:1"], ["*"]));
        var status = new LinkStatus([(1, StatusResponse.Empty with { Controller = new([], [], 0, "", found) })]);

        Assert.Equal(expected, status.Describe(link, MetadataSnapshot.Empty).IsDiscovered);
    }

    [Fact]
    public void LagRecords_IsZeroOnlyIfTheSourceConfirmsIt()
    {
        var current = new MirrorDescription("a", MirrorState.Copying, [new(0, 5, 5, 1000, LagMs: 0)]);
        var silent = current with { Partitions = [new(0, 5, 5, 1000, LagMs: 4000)] };
        var behind = current with { Partitions = [new(0, 5, 8, 1000, LagMs: 10)] };
        var link = new LinkDescription(new("l", LinkProtocol.Kafka, [], []), [current], []) { IsDiscovered = true };
        LinkDescription[] unknown =
        [
            link with { Mirrors = [] },
            link with { IsDiscovered = false },
            link with { Error = "Refused." },
            link with { Mirrors = [current, silent] },
            link with { IsEnding = true, Mirrors = [silent with { State = MirrorState.Promoted, IsFailover = true }] },
        ];
        var ended = link with { IsEnding = true, Mirrors = [current with { State = MirrorState.Promoted }] };

        Assert.All(unknown, static one => Assert.Null(one.LagRecords));
        Assert.Equal((0, 3), (link.LagRecords, (link with { Mirrors = [silent, behind] }).LagRecords));
        Assert.Equal((null, 0), (silent.LagRecords, ended.Mirrors[0].LagRecords));
        Assert.Equal(0, (ended with { IsDiscovered = false }).LagRecords);
    }

    [Fact]
    public void Findings_BeyondTheLimit_AreCountedAndDoNotDisplaceErrors()
    {
        var findings = new FindingList(perSeverityMax: 2);
        findings.AddRange(Enumerable.Repeat(new LinkFinding(FindingSeverity.Warning, "group", "g", "minor"), 5));
        findings.Add(new(FindingSeverity.Error, "topic", "t", "major"));

        Assert.Equal(
            ["minor", "minor", "major", "Not listed: 3 more findings of this severity."],
            findings.Complete().Select(static finding => finding.Message));
    }

    private static PartitionReport Report(int group, long end, string error = "") =>
        new("orders", new((uint)group), new(0, end, end, 1_800_000_000_000, 500) { Error = error }, IsFenced: false);

    private static PartitionInfo Partition(int group) => new("orders", 0, new((uint)group), default, [], []);
}
