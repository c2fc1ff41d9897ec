using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Links.Native;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Native;

public sealed class NativeSourceTests(TwoSites sites)
{
    private Admin Admin => sites.Source.Native.Admin;

    [Fact]
    public async Task Describe_ReturnsTheSelectedTopics_WithTheirIdsAndSettings()
    {
        var topic = await sites.Source.CreateWithAsync("retention.time=3d", "max.record.bytes=2MiB", "flush.ms=5");
        await Admin.CreateTopicAsync($"{topic}-excluded", 1, cancellationToken: Cancelled);
        var link = sites.Source.LinkTo(LinkProtocol.ClusterLog, topic);
        link = link with { Topics = [.. link.Topics, "__*"], ExcludedTopics = ["*-excluded"] };
        await using var source = sites.Target.Open(link);
        await using var itself = sites.Source.Open(link);

        var cluster = await source.DescribeAsync(Cancelled);

        var stored = sites.Source.Hosts[0].Metadata.Snapshot.Topics[topic];
        var config = stored.Config with { Lineage = TopicLineage.StartingAt(stored.Id, wasRecovered: false) };
        Assert.Equal([new SourceTopic(topic, stored.Id, 1, config)], cluster.Topics);
        Assert.Empty(cluster.Findings);
        Assert.Equal((false, true), (cluster.IsSelf, (await itself.DescribeAsync(Cancelled)).IsSelf));
        Assert.Equal(cluster.Id, (await source.LocateAsync([], Cancelled)).ClusterId);
    }

    [Fact]
    public void Settings_ThatThisClusterCannotHonor_AreReduced()
    {
        var config = new TopicConfig { MirrorLink = "upstream", RemoteStorage = true, LocalRetentionMs = 1000 };
        var settings = TopicConfigCodec.Encode(config);
        var topic = new DescribedSourceTopic("t", ErrorCode.None, default, 1, [1], true, 4 << 20, new(settings));
        var link = sites.Source.LinkTo(LinkProtocol.ClusterLog, "");
        var context = new SourceContext(link, new(), sites.Target.Services[1]);
        List<LinkFinding> findings = [];

        Assert.Equal(new TopicConfig { MaxRecordBytes = 4 << 20 }, NativeSettings.Reduce(topic, context, findings));
        Assert.Contains("no object store", Assert.Single(findings).Message, StringComparison.Ordinal);
        Assert.Null(NativeSettings.Reduce(topic with { Settings = new(settings[..3]) }, context, findings));
        Assert.Equal(2, findings.Count);
    }

    [Fact]
    public void Settings_WithTieringTurnedOff_LeaveThatOut()
    {
        var config = TopicConfigText.Parse([new("remote.storage", "true"), new("remote.log.copy.disable", "true")]);
        var settings = TopicConfigCodec.Encode(config);
        var topic = new DescribedSourceTopic("t", ErrorCode.None, default, 1, [1], true, 1024, new(settings));
        var link = sites.Source.LinkTo(LinkProtocol.ClusterLog, "");
        List<LinkFinding> findings = [];

        var reduced = NativeSettings.Reduce(topic, new(link, new(), sites.Target.Services[1]), findings);

        Assert.Equal(TopicConfig.Default, reduced);
        Assert.StartsWith("remote.log.copy.disable=true is not copied", findings[0].Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ReadOffsets_ReturnsSelectedGroups_OfTheCurrentTopicOnly()
    {
        var topic = await sites.Source.CreateTopicAsync();
        await sites.Source.WriteAsync(topic, "a", "b");
        foreach (var group in (string[])[topic, $"other-{topic}"])
        {
            GroupPosition position = new(new(topic, 0), StartPosition.AtOffset(1), "note");
            await Admin.SetGroupOffsetsAsync(group, [position], cancellationToken: Cancelled);
        }

        await Admin.PauseGroupAsync(topic, Cancelled);
        await using var source = Open(topic);
        Assert.Equal([new(topic, topic, 0, 1, "note") { IsPaused = true }], await ReadOffsetsAsync(source, topic));

        await Admin.DeleteTopicAsync(topic, Cancelled);
        await Admin.CreateTopicAsync(topic, 1, cancellationToken: Cancelled);
        Assert.Empty(await ReadOffsetsAsync(source, topic));
    }

    [Fact]
    public async Task RecreatedTopic_HasAnotherId_AndIsNotReadUnderTheOldOne()
    {
        var topic = await sites.Source.CreateTopicAsync();
        await using var source = Open(topic);
        var old = (await source.LocateAsync([topic], Cancelled)).Topics[topic].TopicId;
        await Admin.DeleteTopicAsync(topic, Cancelled);
        Assert.Empty((await source.LocateAsync([topic], Cancelled)).Topics);

        await Admin.CreateTopicAsync(topic, 1, cancellationToken: Cancelled);
        await sites.Source.WriteAsync(topic, "new");
        Assert.NotEqual(old, (await source.LocateAsync([topic], Cancelled)).Topics[topic].TopicId);
        await using var reader = source.OpenReader(1);
        using var fetch = await reader.FetchAsync([new(new(topic, 0), old, 0, -1)], 1000, TimeSpan.Zero, Cancelled);
        Assert.Equal((FetchOutcome.Retry, 0), (fetch.Partitions[0].Outcome, fetch.Partitions[0].Batches.Count));
    }

    [Fact]
    public async Task Describe_AddressNotAllowed_NamesTheSetting()
    {
        var link = sites.Source.LinkTo(LinkProtocol.ClusterLog, "") with { Bootstrap = ["127.0.0.2:9"] };
        await using var source = sites.Target.Open(link);
        var error = await Assert.ThrowsAsync<SourceException>(() => source.DescribeAsync(Cancelled));
        Assert.Matches("127.0.0.2:9 .* not in Links.AllowedSources", error.Message);
    }

    private NativeSource Open(string topic) => sites.Target.Open(sites.Source.LinkTo(LinkProtocol.ClusterLog, topic));

    private static Task<IReadOnlyList<SourceOffset>> ReadOffsetsAsync(NativeSource source, string topic) =>
        source.ReadOffsetsAsync(new HashSet<string> { topic }, [], Cancelled);
}
