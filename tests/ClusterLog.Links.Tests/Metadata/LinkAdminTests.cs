using System.Text;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Features.Links;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Metadata;

/// <summary>The client and the service, against an engine that only reports the metadata. Tests do its work.</summary>
public sealed class LinkAdminTests(LinkAdminTests.IdleSite site) : IClassFixture<LinkAdminTests.IdleSite>
{
    private readonly LinkDefinition _link = new(NewName(), LinkProtocol.Kafka, ["127.0.0.1:1"], ["*"]);

    private LinkAdmin Links => site.Native.Admin.Links;

    private LinkStore Store => new(site.Services[1]);

    private LinkInfo Stored => site.Hosts[0].Metadata.Snapshot.Links[_link.Name];

    [Fact]
    public async Task Secrets_AreStoredAndUsed_ButNeverAudited()
    {
        var link = _link with { User = "ann", Mechanism = "PLAIN" };
        await Links.CreateAsync(link, new() { Password = "hunter2" }, Cancelled);
        await UntilAsync(() => site.Engines == 1);
        await Links.AlterAsync(link with { BytesPerSecond = 5 }, null, Cancelled);

        var listed = Assert.Single(await Links.ListAsync(Cancelled), one => one.Definition.Name == link.Name);
        Assert.Equal(5, listed.Definition.BytesPerSecond);
        Assert.Equal("7 True", (await Links.CheckAsync(link.Name, Cancelled))[0].Message);
        Assert.Equal("1 False", (await Links.CheckAsync(link, new() { Password = "p" }, Cancelled))[0].Message);
        await Links.DeleteAsync(link.Name, Cancelled);
        await AssertFailsAsync(ErrorCode.UnknownLink, Links.DescribeAsync(link.Name, Cancelled));

        var audit = "";
        await UntilAsync(() => site.Hosts[0].Metadata.Snapshot.Topics.ContainsKey(InternalTopics.Audit));
        await UntilAsync(async () =>
        {
            var events = (await site.ReadNativeAsync(InternalTopics.Audit))
                .Select(record => Encoding.UTF8.GetString(record.Value!.Value.Span));
            audit = string.Concat(events.Where(text => text.Contains($"link:{link.Name}", StringComparison.Ordinal)));
            return audit.Contains("delete the link", StringComparison.Ordinal);
        });
        Assert.Contains("create the link from Kafka at 127.0.0.1:1", audit, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", audit, StringComparison.Ordinal);
        Assert.Equal(1, site.Engines);
    }

    [Fact]
    public async Task CreateAlterAndCheck_OfAnUnlistedAddress_AreRefused()
    {
        var unlisted = _link with { Bootstrap = ["127.0.0.2:1"] };
        await AssertFailsAsync(ErrorCode.SourceNotAllowed, Links.CreateAsync(unlisted, null, Cancelled));
        await AssertFailsAsync(ErrorCode.SourceNotAllowed, Links.CheckAsync(unlisted, null, Cancelled));
        await Links.CreateAsync(_link, null, Cancelled);
        await AssertFailsAsync(ErrorCode.SourceNotAllowed, Links.AlterAsync(unlisted, null, Cancelled));
        await AssertFailsAsync(ErrorCode.LinkAlreadyExists, Links.CreateAsync(_link, null, Cancelled));
    }

    [Fact]
    public async Task PromoteAsync_ReturnsOncePromoted_AndThrowsIfCancelledOrStopped()
    {
        var topic = await CreateMirrorAsync();

        var promotion = await PromoteAsync(topic);
        await Links.ResumeAsync(_link.Name, cancellationToken: Cancelled);
        await AssertFailsAsync(ErrorCode.InvalidLinkState, promotion);

        promotion = await PromoteAsync(topic);
        await Store.StopAsync(Stored, topic, MirrorStopReason.RecordsDeleted, "gone", default, Cancelled);
        await AssertFailsAsync(ErrorCode.InvalidLinkState, promotion);
        await Links.ResumeAsync(_link.Name, [topic], acceptGap: true, Cancelled);

        promotion = await PromoteAsync(topic);
        await Store.BeginFencingAsync(Stored, [topic], Cancelled);
        Assert.False(promotion.IsCompleted);
        await Store.FinishPromotionAsync(Stored, topic, [new(0, 0, 0, 1, 0)], [], Cancelled);
        Assert.Equal(MirrorState.Promoted, Assert.Single((await promotion).Mirrors).State);
    }

    [Fact]
    public async Task UpdateMirrorAsync_OfAGrownTopic_AddsTheSplitsWithThePartitions()
    {
        var topic = await CreateMirrorAsync();
        var splits = new TopicSplits([new(2, [7])]);
        var refused = new TopicConfig { Cleanup = CleanupPolicy.Compact, Durability = Durability.Memory };

        await Assert.ThrowsAsync<BrokerException>(
            () => Store.UpdateMirrorAsync(Stored, topic, 2, refused with { Splits = splits }, Cancelled));

        Assert.Equal(splits, site.Hosts[0].Metadata.Snapshot.Topics[topic].Partitions[1].Config.Splits);
        Assert.Equal(1, Stored.Mirrors[topic].FirstLateChild);
    }

    [Fact]
    public async Task UpdateMirrorAsync_WithRefusedSettings_StillAddsPartitions()
    {
        var topic = await CreateMirrorAsync();
        var refused = new TopicConfig { Cleanup = CleanupPolicy.Compact, Durability = Durability.Memory };

        await Assert.ThrowsAsync<BrokerException>(() => Store.UpdateMirrorAsync(Stored, topic, 2, refused, Cancelled));
        await Store.UpdateMirrorAsync(Stored, topic, 1, new() { RetentionMs = 5 }, Cancelled);

        var mirror = site.Hosts[0].Metadata.Snapshot.Topics[topic];
        Assert.Equal(2, mirror.Partitions.Length);
        Assert.Equal(new() { RetentionMs = 5, MirrorLink = _link.Name }, mirror.Config);
    }

    private static async Task AssertFailsAsync(ErrorCode expected, Task call) =>
        Assert.Equal(expected, (await Assert.ThrowsAsync<ClusterLogException>(() => call)).Code);

    private async Task<string> CreateMirrorAsync()
    {
        var topic = NewName();
        await Links.CreateAsync(_link, null, Cancelled);
        await Store.CreateMirrorAsync(Stored, topic, Guid.Empty, 1, TopicConfig.Default, Cancelled);
        return topic;
    }

    private async Task<Task<LinkDescription>> PromoteAsync(string topic)
    {
        var promotion = Links.PromoteAsync(_link.Name, cancellationToken: Cancelled);
        await UntilAsync(() => Stored.Mirrors[topic].State == MirrorState.Promoting);
        return promotion;
    }

    public sealed class IdleSite : Site
    {
        private int _engines;

        public int Engines => Volatile.Read(ref _engines);

        internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client)
        {
            base.Configure(broker, client);
            broker.Audit.Enabled = true;
            LinkHost.AddTo(broker, (_, _) =>
            {
                Interlocked.Increment(ref _engines);
                return new IdleEngine();
            });
        }
    }

    private sealed class IdleEngine : ILinkEngine
    {
        public Task<LinkDescription> DescribeAsync(LinkInfo link, CancellationToken cancellationToken)
        {
            var mirrors = link.Mirrors.Values.Select(one => new MirrorDescription(one.Topic, one.State, []));
            return Task.FromResult(new LinkDescription(link.Definition, [.. mirrors], []));
        }

        public Task<IReadOnlyList<LinkFinding>> CheckAsync(
            LinkDefinition definition, LinkSecrets secrets, LinkInfo? existing, CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyList<LinkFinding>>(
                [new(FindingSeverity.Info, "source", "", $"{secrets.Password.Length} {existing is not null}")]);

        public PeerRouter PeerCalls { get; } = new();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
