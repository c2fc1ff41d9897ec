using System.Buffers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Copying;
using ClusterLog.Links.Sources;
using ClusterLog.Links.Status;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Copying;

public sealed class StopTests(CopierSite site)
{
    private static readonly TopicConfig Compacted = new() { Cleanup = CleanupPolicy.Compact };

    [Fact]
    public async Task RunAsync_TopicRecreatedBetweenFetches_StopsWithoutItsRecords()
    {
        await using var link = await StartAsync();

        link.Source.TopicId = Guid.NewGuid();
        link.Log.Append(5);

        Assert.Contains($"to {link.Source.TopicId}", await link.StoppedAsync(MirrorStopReason.SourceRecreated));
        Assert.Equal(2, (await link.ReadStoredAsync()).End);
        Assert.Contains($"link_stopped_topics{{link=\"{link.Link.Name}\"}}", link.Services.Exporter!.Scrape());
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task RunAsync_AnotherCluster_StopsBeforeAnyFetch()
    {
        await using var link = await ScriptedLink.CreateAsync(site);
        link.Source.ClusterId = "other";

        await link.StartAsync();

        Assert.Contains("cluster other", await link.StoppedAsync(MirrorStopReason.SourceRecreated));
        Assert.Empty(link.Source.Fetches);
    }

    [Fact]
    public async Task RunAsync_Truncated_Stops()
    {
        await using var link = await StartAsync();

        link.Log.Edit = fetched => fetched with { Outcome = FetchOutcome.Truncated };

        Assert.Contains($"{link.Topic}/0 below offset 2", await link.StoppedAsync(MirrorStopReason.SourceTruncated));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task RunAsync_InvalidBatch_Stops(bool isFoundBySource)
    {
        await using var link = await StartAsync();
        ReadOnlySequence<byte> zeros = new(new byte[100]);

        link.Log.Edit = fetched => isFoundBySource
            ? fetched with { Outcome = FetchOutcome.Invalid }
            : fetched with { Batches = [zeros] };
        link.Log.Append(1);

        Assert.Contains("offset 2", await link.StoppedAsync(MirrorStopReason.InvalidRecord));
    }

    [Fact]
    public async Task RunAsync_RecordsDeleted_StopsUntilAcceptedAndAgainAtTheNextGap()
    {
        await using var link = await StartAsync();

        link.Log.Append(5, start: 5);
        Assert.Contains("offsets 2 to 4", await link.StoppedAsync(MirrorStopReason.RecordsDeleted));
        Assert.Equal(new long[] { 0, 1 }, await link.ReadOffsetsAsync());

        await link.ControlAsync(LinkAction.Resume, acceptsGap: true);
        await link.CatchUpAsync();
        Assert.Equal(new long[] { 5, 6 }, await link.ReadOffsetsAsync());

        link.Log.Append(5, start: 9);
        Assert.Contains("offsets 7 to 8", await link.StoppedAsync(MirrorStopReason.RecordsDeleted));
    }

    [Fact]
    public async Task RunAsync_RecordsDeletedAfterAnEmptyMirrorCaughtUp_StopsAfterARestart()
    {
        await using var link = await ScriptedLink.CreateAsync(site);
        await link.StartAsync();
        await UntilAsync(() => link.Report() is { HasCaughtUp: true });
        await UntilAsync(async () => (await link.ReadStoredAsync()).Checkpoint.CaughtUpAtMs > 0);
        await link.DisposeAsync();

        link.Log.Append(3, start: 1);
        await link.StartAsync();

        await link.StoppedAsync(MirrorStopReason.RecordsDeleted);
    }

    [Fact]
    public async Task RunAsync_RecordsDeletedDuringAFetch_StopsInsteadOfCopyingAGap()
    {
        await using var link = await StartAsync();
        link.Log.Edit = fetched =>
        {
            link.Log.Append(0, start: fetched.Batches.Count > 0 ? 5 : 0);
            return fetched with { Range = link.Log.Range };
        };

        link.Log.Append(1, gap: 3);

        Assert.Contains("offsets 2 to 4", await link.StoppedAsync(MirrorStopReason.RecordsDeleted));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task RunAsync_RecordsDeletedAfterAPauseDroppedTheirFetch_Stops()
    {
        await using var link = await StartAsync();
        link.Source.BeforeRecords = async () =>
        {
            link.Source.BeforeRecords = static () => Task.CompletedTask;
            await link.ControlAsync(LinkAction.Pause);
            link.Log.Append(1, start: 5);
        };

        link.Log.Append(4);
        await UntilAsync(() => link.Report()!.Position.SourceEndOffset == 7);
        await link.ControlAsync(LinkAction.Resume);

        Assert.Contains("offsets 2 to 4", await link.StoppedAsync(MirrorStopReason.RecordsDeleted));
    }

    [Fact]
    public async Task RunAsync_RecordsDeletedDuringTheFirstCopy_ContinuesAndReportsThem()
    {
        await using var link = await ScriptedLink.CreateAsync(site);
        link.Log.Append(2);
        link.Log.Edit = fetched => fetched with { Range = fetched.Range with { Stable = 7, End = 7 } };
        await link.StartAsync();
        await UntilAsync(() => link.Report()?.Position.EndOffset == 2);

        link.Log.Append(5, start: 5);

        await link.CatchUpAsync();
        Assert.Equal(new long[] { 5, 6 }, await link.ReadOffsetsAsync());
        Assert.Contains($"offsets 2 to 4 of {link.Topic}/0", Assert.Single(MirrorFindings.Of(link.Link)).Message);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public async Task RunAsync_ReconnectedToACompactedSource_WarnsIfNothingIsLeftToCompare(long compacted, bool warns)
    {
        await using var link = await StartAsync(Compacted);

        link.Log.Compact(below: compacted);
        link.Source.Connection = new();
        link.Log.Append(2);
        await link.CatchUpAsync();

        // This comparison matches the new records, which says nothing about the old ones.
        link.Source.Connection = new();
        link.Log.Append(1);
        await link.CatchUpAsync();
        Assert.Equal(new long[] { 0, 1, 2, 3, 4 }, await link.ReadOffsetsAsync());
        Assert.Equal(warns, HasWarning());

        await link.ControlAsync(LinkAction.Pause);
        await UntilAsync(() => site.Services.Values.All(one => one.Metadata.Snapshot.Links[link.Link.Name].IsPaused));
        link.Log.Append(1);
        await UntilAsync(() => link.Report()!.Position.SourceEndOffset == 6);
        Assert.Equal(warns, HasWarning());
        await link.ControlAsync(LinkAction.Resume);
        await UntilAsync(() => !HasWarning());

        bool HasWarning()
        {
            var status = new LinkStatus([.. link.Copiers.Select(
                static (copier, broker) => (broker, (StatusResponse?)StatusResponse.Of(copier.Report(), null)))]);
            return status.Describe(link.Link, link.Services.Metadata.Snapshot).Findings
                .Any(finding => finding.Message.Contains($"record of {link.Topic}/0", StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData(new long[] { 0, 1, 3 }, true)]
    [InlineData(new long[] { 3 }, true)]
    [InlineData(new long[] { 0, 1, 3, 21 }, false)]
    public async Task RunAsync_ReconnectedToASourceWithARecordInAGap_StopsUnlessItHasALaterOneToo(
        long[] kept, bool stops)
    {
        await using var link = await StartAsync(Compacted);
        link.Log.Append(2, gap: 18);
        await link.CatchUpAsync();

        // No fetch may see the new log on the old connection, or the reverse.
        await link.DisposeAsync();
        link.Log.Keep(kept);
        link.Source.Connection = new();
        link.Log.Append(1);
        await link.StartAsync();

        if (stops)
        {
            Assert.Contains("a record at offset 3 ", await link.StoppedAsync(MirrorStopReason.SourceTruncated));
        }
        else
        {
            await link.CatchUpAsync();
            Assert.Equal(new long[] { 0, 1, 20, 21, 22 }, await link.ReadOffsetsAsync());
        }
    }

    [Fact]
    public async Task RunAsync_FinishedWorkDeleted_SkipsTheGap()
    {
        await using var link = await StartAsync(suffix: "-repartition");

        link.Log.Append(5, start: 6);
        await link.CatchUpAsync();

        Assert.Equal(new long[] { 0, 1, 6 }, await link.ReadOffsetsAsync());
    }

    [Fact]
    public async Task RunAsync_TombstoneHorizon_StopsOnlyIfItMovedPastThePosition()
    {
        await using var link = await ScriptedLink.CreateAsync(site, config: Compacted, limit: 2_000);
        link.Log.Edit = fetched => fetched with { TombstoneHorizon = 15 };
        link.Log.Append(5, gap: 3);
        link.Log.Append(2, gap: 5);
        await link.StartAsync();
        await link.CatchUpAsync();
        link.Log.Append(1, gap: 2);
        await link.CatchUpAsync();

        link.Log.Edit = fetched => fetched with { TombstoneHorizon = 20 };
        link.Log.Append(1, gap: 2);

        Assert.Contains("from offset 18", await link.StoppedAsync(MirrorStopReason.TombstonesMissed));
        await link.ControlAsync(LinkAction.Resume, acceptsGap: true);
        await UntilAsync(() => link.Report()!.Position.EndOffset == 21);
    }

    [Theory]
    [InlineData(true, 3, MirrorStopReason.TombstonesMissed)]
    [InlineData(true, 0, null)]
    [InlineData(false, 3, null)]
    public void Check_FirstCopyOfAChild_StopsIfItsTombstonesMayHaveDeletedCopiedValues(
        bool followsParent, long horizon, MirrorStopReason? expected)
    {
        var info = new PartitionInfo("t", 1, new(5), new(1), [], [])
        {
            Config = Compacted with { Splits = new([new(2, [7])]) },
        };

        // A gap that was accepted before the growth does not cover the child.
        var mirror = new MirrorInfo("t", default) { FirstLateChild = followsParent ? 1 : 0, GapAcceptedAtMs = 1 };
        var copy = new PartitionCopy(info, mirror);
        var fetched = new Links.Sources.FetchedPartition(FetchOutcome.Read, default, [], 3, 0)
        {
            TombstoneHorizon = horizon,
        };

        Assert.Equal(expected, StopRules.Check(copy, new(default), fetched, nowMs: 1)?.Reason);
    }

    [Theory]
    [InlineData(0, MirrorState.Stopped)]
    [InlineData(86_400_000, MirrorState.Copying)]
    public async Task RunAsync_CompactedGapWithoutAHorizon_StopsAfterTheGrace(long graceMs, MirrorState expected)
    {
        await using var link = await StartAsync(Compacted with { TombstoneGraceMs = graceMs });

        link.Log.Append(1, gap: 2);

        await UntilAsync(() => link.Mirror.State == MirrorState.Stopped || link.Report()!.Position.EndOffset == 5);
        Assert.Equal(expected, link.Mirror.State);
    }

    private async Task<ScriptedLink> StartAsync(TopicConfig? config = null, string suffix = "")
    {
        var link = await ScriptedLink.CreateAsync(site, config: config, suffix: suffix);
        link.Log.Append(2);
        await link.StartAsync();
        await link.CatchUpAsync();
        return link;
    }
}
