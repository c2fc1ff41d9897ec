using ClusterLog.Client;
using ClusterLog.Links.Tests.Native;
using ClusterLog.Protocol.Links;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.History;

/// <summary>The source is put back to a copy of its disks, and so reuses offsets, indexes and terms.</summary>
[Trait("Category", "Sweep")]
public sealed class RollbackTests(TwoSites sites)
{
    [Theory]
    [InlineData(LinkProtocol.ClusterLog, false, false)]
    [InlineData(LinkProtocol.ClusterLog, true, false)]
    [InlineData(LinkProtocol.ClusterLog, false, true)]
    [InlineData(LinkProtocol.ClusterLog, false, false, true)]
    [InlineData(LinkProtocol.Kafka, false, false)]
    [InlineData(LinkProtocol.Kafka, true, true)]
    public async Task Link_SourceRegrewAfterARollback_StopsOnlyTheTopicThatDiffers(
        LinkProtocol protocol, bool isPaused, bool isDrained, bool isPurgedLater = false)
    {
        await using var source = new Site();
        await source.InitializeAsync();
        await using var link = new TestLink(source, sites.Target, protocol);
        var changed = await link.AddTopicAsync("changed");
        var same = await link.AddTopicAsync("same");
        await link.StartAsync(changed, same);
        var data = source.Hosts[0].Options.DataDirectory;
        await source.KillAsync(1);
        SourceHistoryTests.Copy(data, $"{data}.saved");
        await source.StartAsync(1);
        await source.WriteAsync(changed, "undone", "undone");
        await link.CatchUpAsync(changed, same);
        if (isDrained)
        {
            await source.Native.Admin.TrimTopicAsync(changed, StartPosition.AtOffset(5), cancellationToken: Cancelled);
            await UntilAsync(async () => (await sites.Target.DumpAsync(changed)).Length == 0);
        }

        // The link must not see the log while it is still shorter than the mirror.
        var copied = await sites.Target.DumpAsync(changed);
        await link.Admin.AlterAsync(link.Definition with { Bootstrap = ["127.0.0.1:1"] }, null, Cancelled);
        await link.UntilAsync(static one => one.Error.Length > 0);
        await source.KillAsync(1);
        Directory.Delete(data, recursive: true);
        Directory.Move($"{data}.saved", data);
        await source.StartAsync(1);
        await source.WriteAsync(changed, "a", "b", "c", "d", "e", "f");
        await source.WriteAsync(same, "more");
        if (isPurgedLater)
        {
            await source.Native.Admin.PurgeTopicAsync(changed, cancellationToken: Cancelled);
        }

        if (isPaused)
        {
            await link.Admin.PauseAsync(link.Name, Cancelled);
        }

        await link.Admin.AlterAsync(link.Definition, null, Cancelled);

        await link.UntilAsync(changed, static one => one.StopReason == MirrorStopReason.SourceTruncated);
        await link.Admin.ResumeAsync(link.Name, cancellationToken: Cancelled);
        await link.UntilAsync(changed, static one => one.StopReason == MirrorStopReason.SourceTruncated);
        await link.CatchUpAsync(same);
        await link.AssertSameAsync(same);
        Assert.Equal(copied, await sites.Target.DumpAsync(changed));
    }

    [Theory]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task Link_ReconnectsBehindAbortedAndTrimmedRecords_KeepsCopying(LinkProtocol protocol)
    {
        await using var link = new TestLink(sites.Source, sites.Target, protocol);
        var topic = await link.AddTopicAsync("t", records: 20);
        await using var producer = sites.Source.Native.CreateTransactionalProducer(link.Prefix);
        for (var i = 0; i < 10; i++)
        {
            await using var transaction = await producer.BeginTransactionAsync(Cancelled);
            await transaction.ProduceAsync(SourceProbe.Record(topic, "aborted"), Cancelled);
            await transaction.AbortAsync(Cancelled);
        }

        await link.StartAsync(topic);
        foreach (var start in new[] { 0, 15, 25, 40 })
        {
            await sites.Source.Native.Admin.TrimTopicAsync(
                topic, StartPosition.AtOffset(start), cancellationToken: Cancelled);
            await link.Admin.AlterAsync(link.Definition, null, Cancelled);
            await link.CatchUpAsync(topic);
        }

        await sites.Source.WriteAsync(topic, "last");
        await link.CatchUpAsync(topic);
        await link.AssertSameAsync(topic);
    }
}
