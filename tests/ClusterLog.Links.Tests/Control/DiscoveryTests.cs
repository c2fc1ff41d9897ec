using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Control;

public sealed class DiscoveryTests(TwoSites sites)
{
    private Site Source => sites.Source;

    private Site Target => sites.Target;

    [Fact]
    public async Task Link_OfATopicThatGrows_CopiesItsSplits()
    {
        await using var link = new TestLink(Source, Target, LinkProtocol.ClusterLog);
        var orders = await link.AddTopicAsync("orders");
        await Source.ProduceAsync(orders);
        await link.StartAsync(orders);

        Dictionary<string, string> settings = new() { ["compaction.scope"] = "topic", ["ordered.growth"] = "true" };
        await Source.Native.Admin.AlterTopicAsync(orders, settings, Cancelled);
        await Source.Native.Admin.GrowTopicAsync(orders, 2, cancellationToken: Cancelled);

        var split = new ParentSplit(0, (await Source.DumpAsync(orders)).Length);
        await UntilAsync(() => Target.Snapshot.Topics[orders].Config.Splits?.ParentOf(1) == split);
        await UntilAsync(() =>
            Target.Snapshot.Topics[orders].Config is { CompactionScope: CompactionScope.Topic, OrderedGrowth: true });
        await Source.ProduceAsync(orders, partitions: 2);
        await link.CatchUpAsync(orders);
        await link.AssertSameAsync(orders);
    }

    [Theory]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task Link_FollowsTransactionsTopicsPartitionsAndSettings(LinkProtocol protocol)
    {
        await using var link = new TestLink(Source, Target, protocol);
        var orders = await link.AddTopicAsync("orders");
        await using var producer = Source.Native.CreateTransactionalProducer(link.Prefix);
        foreach (var commits in new[] { false, true, false })
        {
            await using var transaction = await producer.BeginTransactionAsync(Cancelled);
            await transaction.ProduceAsync(new(orders, "value"u8.ToArray()), Cancelled);
            await (commits ? transaction.CommitAsync(Cancelled) : transaction.AbortAsync(Cancelled));
        }

        await link.StartAsync(orders);
        var later = await link.AddTopicAsync("later");
        await Source.Native.Admin.ForceResizeTopicAsync(orders, partitions: 2, cancellationToken: Cancelled);
        await Source.ProduceAsync(orders, partitions: 2);
        var settings = new Dictionary<string, string> { [TopicSetting.RetentionTime] = "3h" };
        await Source.Native.Admin.AlterTopicAsync(orders, settings, Cancelled);
        await link.CatchUpAsync(orders, later);

        await UntilAsync(() => Target.Snapshot.Topics[orders].Config.RetentionMs == 3 * 3_600_000);
        await link.AssertSameAsync(orders);
        await link.AssertSameAsync(later);
        Assert.Equal(6, (await Target.DumpAsync(orders)).Length);
        var refusal = await Assert.ThrowsAnyAsync<ClusterLogException>(() => Target.ProduceAsync(orders));
        Assert.Equal(ErrorCode.ReadOnlyMirror, refusal.Code);
    }

    [Theory]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task Link_SourceTopicsChange_StopsOnlyTheDeletedOne(LinkProtocol protocol)
    {
        await using var link = new TestLink(Source, Target, protocol);
        var (deleted, excluded) = (await link.AddTopicAsync("deleted"), await link.AddTopicAsync("excluded"));
        await link.StartAsync(deleted, excluded);

        await link.Admin.PauseAsync(link.Name, Cancelled);
        await link.Admin.AlterAsync(link.Definition with { ExcludedTopics = [excluded] }, null, Cancelled);
        await Source.Native.Admin.DeleteTopicAsync(deleted, Cancelled);
        await link.Admin.ResumeAsync(link.Name, cancellationToken: Cancelled);

        await link.UntilAsync(deleted, static mirror => mirror.StopReason == MirrorStopReason.SourceDeleted);
        await Source.ProduceAsync(excluded);
        await link.CatchUpAsync(excluded);
        await link.AssertSameAsync(excluded);
        Assert.Equal(3, (await Target.DumpAsync(deleted)).Length);
        Assert.Null((await link.FailoverAsync(deleted)).Mirrors[0].LagRecords);
    }

    [Fact]
    public async Task Link_UsedLocalTopicWithTheSameName_IsAFindingThatHoldsUpAWholePromotion()
    {
        await using var link = new TestLink(Source, Target, LinkProtocol.ClusterLog);
        var (taken, free) = (await link.AddTopicAsync("taken"), await link.AddTopicAsync("free"));
        await Target.Native.Admin.CreateTopicAsync(taken, cancellationToken: Cancelled);
        await Target.ProduceAsync(taken);
        await link.StartAsync(free);

        var promotion = link.PromoteAsync();
        await link.UntilAsync(one => one.Findings.Any(found => found.Name == taken && found.Kind == "topic"));
        await link.UntilAsync(free, one => one.Message.StartsWith($"Topic '{taken}' is not", StringComparison.Ordinal));
        Assert.Single(await Target.DumpAsync(taken));
        Assert.Matches($@"link_stopped_topics\{{link=""{link.Name}""\}} 1", Target.Services[1].Exporter!.Scrape());
        await Target.Native.Admin.DeleteTopicAsync(taken, Cancelled);

        Assert.Equal([free, taken], (await promotion).Mirrors.Select(static mirror => mirror.Topic));
        await link.AssertSameAsync(taken);
    }

    [Theory]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task Link_InTheOppositeDirection_DoesNotCopyAMirrorBack(LinkProtocol protocol)
    {
        await using var there = new TestLink(Source, Target, protocol);
        var topic = await there.AddTopicAsync("orders");
        await there.StartAsync(topic);
        await Source.Native.Admin.DeleteTopicAsync(topic, Cancelled);

        await using var back = new TestLink(Target, Source, protocol, there.Prefix);
        await back.StartAsync();

        var link = await back.UntilAsync(static one =>
            one.Findings.Any(static finding => finding.Message.Contains("loop", StringComparison.Ordinal)));
        Assert.Empty(link.Mirrors);
        Assert.False(Source.Snapshot.Topics.ContainsKey(topic));
    }

    [Fact]
    public async Task Link_ToItsOwnCluster_CopiesNothing()
    {
        await using var link = new TestLink(Target, Target, LinkProtocol.ClusterLog);
        await link.StartAsync();

        await link.UntilAsync(static one => one.Error.Contains("is this cluster", StringComparison.Ordinal));
        Assert.Empty(Target.Snapshot.Links[link.Name].SourceClusterId);
    }

    [Theory]
    [Trait("Category", "Sweep")]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task Link_ReachesAnotherCluster_StopsAllTopicsAndCopiesNothingElse(LinkProtocol protocol)
    {
        await using var other = new Site();
        await other.InitializeAsync();
        await using var link = new TestLink(Source, Target, protocol);
        var topic = await link.AddTopicAsync("orders");
        await link.StartAsync(topic);
        await other.Native.Admin.CreateTopicAsync($"{link.Prefix}.foreign", cancellationToken: Cancelled);

        var moved = link.Definition with { Bootstrap = other.LinkTo(protocol, link.Prefix).Bootstrap };
        await link.Admin.AlterAsync(moved, null, Cancelled);

        await link.UntilAsync(topic, static mirror => mirror.StopReason == MirrorStopReason.SourceRecreated);
        var stopped = await link.UntilAsync(static one => one.Error.Contains("now cluster", StringComparison.Ordinal));
        Assert.Single(stopped.Mirrors);
    }
}
