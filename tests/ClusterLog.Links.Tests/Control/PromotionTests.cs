using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Features.Links;
using ClusterLog.Protocol.Links;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Control;

public sealed class PromotionTests(TwoSites sites)
{
    private Site Source => sites.Source;

    private Site Target => sites.Target;

    [Theory]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task Promote_WaitsForAnOpenTransaction_ThenHasAllTopicsRecordsAndOffsets(LinkProtocol protocol)
    {
        await using var link = new TestLink(Source, Target, protocol);
        var (busy, idle) = (await link.AddTopicAsync("busy", partitions: 2), await link.AddTopicAsync("idle"));
        var alone = await link.AddTopicAsync("alone");
        await link.StartAsync(busy, idle, alone);
        await using var producer = Source.Native.CreateTransactionalProducer(link.Prefix);
        await using var open = await producer.BeginTransactionAsync(Cancelled);
        await open.ProduceAsync(new(busy, "value"u8.ToArray()) { Partition = 1 }, Cancelled);

        var promotion = link.PromoteAsync();
        await link.UntilAsync(idle, one => one.Message.StartsWith($"{busy}/1 has an open", StringComparison.Ordinal));
        var partly = await link.PromoteAsync(alone);
        var late = await link.AddTopicAsync("late");
        await Source.CommitAsync(link.Prefix, idle, 2);
        await open.CommitAsync(Cancelled);
        var promoted = await promotion;

        Assert.Equal(MirrorState.Promoting, partly.Mirrors.Single(mirror => mirror.Topic == idle).State);
        Assert.Equal([alone, busy, idle, late], promoted.Mirrors.Select(static mirror => mirror.Topic));
        Assert.All(promoted.Mirrors.SelectMany(static one => one.Partitions), one => Assert.Equal(0, one.LagRecords));
        await link.AssertSameAsync(busy);
        await link.AssertSameAsync(late);
        Assert.Equal(2, await Target.CommittedAsync(link.Prefix, idle));
        Assert.Equal(3, (await Target.ProduceAsync(idle))[0].Offset.Value);
    }

    [Theory]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task WayBack_AfterAFailover_KeepsOffsetsAndGroupPositions(LinkProtocol protocol)
    {
        await using var there = new TestLink(Source, Target, protocol);
        var (topic, group) = (await there.AddTopicAsync("orders"), there.Prefix);
        await Source.CommitAsync(group, topic, 2);
        await there.StartAsync(topic);
        await UntilAsync(async () => await Target.CommittedAsync(group, topic) == 2);

        // The first site goes on for a while after the failover.
        var offsetsAtMs = (await there.UntilAsync(static one => one.OffsetsReadAtMs > 0)).OffsetsReadAtMs;
        var report = await there.FailoverAsync();
        var fence = report.Mirrors[0].Partitions[0].EndOffset;
        await Source.ProduceAsync(topic, records: 2);
        await Source.CommitAsync(group, topic, 5);
        await Target.ProduceAsync(topic, records: 4);
        await Target.CommitAsync(group, topic, 4);

        var options = new ConsumeOptions { Topic = topic, From = StartPosition.AtOffset(fence), UntilEnd = true };
        var tail = await Source.Native.ConsumeAsync(options, Cancelled).ToArrayAsync(Cancelled);
        await Source.Native.Admin.DeleteTopicAsync(topic, Cancelled);
        await using var back = new TestLink(Target, Source, protocol, there.Prefix);
        await back.StartAsync(topic);
        await back.PromoteAsync();

        Assert.InRange(report.OffsetsReadAtMs, offsetsAtMs, long.MaxValue);
        Assert.Equal([3, 4], tail.Select(static record => record.Offset.Value));
        await back.AssertSameAsync(topic);
        Assert.Equal(4, await Source.CommittedAsync(group, topic));
        Assert.Equal(7, (await Source.ProduceAsync(topic))[0].Offset.Value);
    }

    [Fact]
    public async Task Failover_WithoutSecrets_MakesTheMirrorWritable()
    {
        await using var link = new TestLink(Source, Target, LinkProtocol.Kafka);
        var (services, topic) = (Target.Services[1], link.Prefix);
        var restored = new LinkInfo(Random.Shared.NextInt64(1, long.MaxValue), link.Definition) { Secrets = null };
        await services.MetadataService.CommitAsync(new CreateLinkCommand(restored), Patience, Cancelled);
        await new LinkStore(services).CreateMirrorAsync(restored, topic, Guid.Empty, 1, new(), Cancelled);
        await link.UntilAsync(static one => one.Error.Contains("credentials", StringComparison.Ordinal));

        await link.FailoverAsync();

        Assert.Equal(0, (await Target.ProduceAsync(topic))[0].Offset.Value);
    }

    [Fact]
    public async Task Failover_OfAPausedLink_ReportsWhatTheSourceStillHas()
    {
        await using var link = new TestLink(Source, Target, LinkProtocol.ClusterLog);
        var topic = await link.AddTopicAsync("orders");
        await link.StartAsync(topic);
        await link.Admin.PauseAsync(link.Name, Cancelled);
        await Source.ProduceAsync(topic, records: 4);

        var mirror = Assert.Single((await link.FailoverAsync()).Mirrors);

        // A fetch that was under way at the pause may have copied some of them.
        Assert.True(mirror.IsFailover);
        Assert.Equal(7, mirror.Partitions[0].SourceEndOffset);
        Assert.Equal((await Target.DumpAsync(topic)).Length, mirror.Partitions[0].EndOffset);
    }
}
