using ClusterLog.Client.Testing.Brokers;
using ClusterLog.Protocol.Links;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Checking;

public sealed class LinkCheckTests(TwoSites sites)
{
    [Theory]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task Check_PlannedLink_CountsAndReportsConflictsWithoutChangingAnything(LinkProtocol protocol)
    {
        await using var link = new TestLink(sites.Source, sites.Target, protocol);
        var (free, taken) = (await link.AddTopicAsync("free", partitions: 2), await link.AddTopicAsync("taken"));
        await sites.Target.Native.Admin.CreateTopicAsync(taken, cancellationToken: Cancelled);
        await sites.Target.ProduceAsync(taken);
        await sites.Source.CommitAsync(link.Prefix, free, 1);
        var typo = $"{link.Prefix}.tpyo*";

        var planned = link.Definition with { Topics = [free, taken, typo] };
        var findings = await link.Admin.CheckAsync(planned, null, Cancelled);

        Assert.Equal(
            [(FindingSeverity.Error, taken), (FindingSeverity.Warning, typo), (FindingSeverity.Info, "")],
            findings.Where(static one => one.Kind == "topic").Select(static one => (one.Severity, one.Name)));
        Assert.Single(findings, static one => one.Severity == FindingSeverity.Error);
        Assert.Contains(
            findings, static one => one.Message == "The link copies 1 topic with 2 partitions and up to 6 records.");
        Assert.Contains(findings, static one => one.Message == "The link copies the offsets of 1 group.");
        Assert.False(sites.Target.Snapshot.Topics.ContainsKey(free));
    }

    [Theory]
    [InlineData(LinkProtocol.ClusterLog, FindingSeverity.Error)]
    [InlineData(LinkProtocol.Kafka, FindingSeverity.Error)]
    [InlineData(LinkProtocol.Kafka, FindingSeverity.Warning)]
    public async Task Check_SourceWrittenAfterTheFence_NamesTheOffsets(LinkProtocol protocol, FindingSeverity severity)
    {
        await using var link = new TestLink(sites.Source, sites.Target, protocol);
        var (late, quiet) = (await link.AddTopicAsync("late"), await link.AddTopicAsync("quiet"));
        await link.StartAsync(late, quiet);
        await (severity == FindingSeverity.Error ? link.PromoteAsync() : link.FailoverAsync());
        await sites.Source.ProduceAsync(late, records: 2);
        await sites.Target.ProduceAsync(late, records: 5);

        var findings = await link.Admin.CheckAsync(link.Name, Cancelled);

        var finding = Assert.Single(findings, static one => one is { Kind: "topic", Name.Length: > 0 });
        Assert.Equal((severity, late), (finding.Severity, finding.Name));
        Assert.StartsWith("The source has offsets 3 to 4 of partition 0,", finding.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task Check_SourceRefusesConnections_IsAFinding(LinkProtocol protocol)
    {
        using var closed = new ReservedPort();
        var definition = sites.Source.LinkTo(protocol, NewName()) with { Bootstrap = [$"127.0.0.1:{closed.Number}"] };

        var finding = Assert.Single(await sites.Target.Native.Admin.Links.CheckAsync(definition, null, Cancelled));

        Assert.Equal((FindingSeverity.Error, "source"), (finding.Severity, finding.Kind));
        Assert.Contains($":{closed.Number}", finding.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_PausedLinkWithADeletedTopic_WarnsOfItAndOfWaitingRecords()
    {
        await using var link = new TestLink(sites.Source, sites.Target, LinkProtocol.Kafka);
        var gone = await link.AddTopicAsync("gone");
        await link.StartAsync(gone);
        await sites.Source.Native.Admin.DeleteTopicAsync(gone, Cancelled);
        await link.UntilAsync(gone, static mirror => mirror.State == MirrorState.Stopped);
        await link.Admin.PauseAsync(link.Name, Cancelled);
        var waiting = await link.AddTopicAsync("waiting");

        var findings = await link.Admin.CheckAsync(link.Name, Cancelled);

        Assert.Equal(
            [(FindingSeverity.Warning, gone), (FindingSeverity.Warning, waiting), (FindingSeverity.Info, "")],
            findings.Where(static one => one.Kind == "topic").Select(static one => (one.Severity, one.Name)));
    }

    [Theory]
    [Trait("Category", "Sweep")]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task Check_BrokerNotAllowedAndTooManyPartitions_AreFindings(LinkProtocol protocol)
    {
        await using var source = new Site { Size = 2 };
        await source.InitializeAsync();
        await using var target = new Site();
        await target.InitializeAsync();
        await using var link = new TestLink(source, target, protocol);
        var topic = await link.AddTopicAsync("orders", partitions: 3);
        await source.SettleAsync();
        var first = link.Definition.Bootstrap[0];
        target.Hosts[0].Options.Links.AllowedSources = first;
        target.Hosts[0].Options.Topics.PartitionsPerTopicMax = 2;

        var findings = await link.Admin.CheckAsync(link.Definition with { Bootstrap = [first] }, null, Cancelled);

        Assert.Contains(
            findings, one => one.Name == topic && one.Message.EndsWith("Max is 2.", StringComparison.Ordinal));
        var refused = Assert.Single(findings, static one => one.Name == "broker 2");
        Assert.Contains("Links.AllowedSources", refused.Message, StringComparison.Ordinal);
    }
}
