using ClusterLog.Backup;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Storage.Objects;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.RecordIds;

/// <summary>Record ids and hidden records in mirrors and restored topics.</summary>
[Trait("Category", "Sweep")]
public sealed class CopiedIdTests(TwoSites sites)
{
    private static readonly DateTimeOffset Future = new(2100, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task Promote_AfterRandomCalls_KeepsIdsAndHiddenRecords()
    {
        await using var link = new TestLink(sites.Source, sites.Target, LinkProtocol.ClusterLog);
        var topic = await link.AddTopicAsync("t", records: 0);
        await using var model = new LogModel(sites.Source.Native, topic, seed: 3);
        await model.RunAsync(steps: 60);
        await link.StartAsync(topic);
        var copy = sites.Target.Native.GetLog(topic);
        var refusal = await Assert.ThrowsAnyAsync<ClusterLogException>(
            () => copy.TrimToLengthAsync(0, default, Cancelled));
        Assert.Equal(ErrorCode.ReadOnlyMirror, refusal.Code);
        await model.RunAsync(steps: 60);

        await link.PromoteAsync(topic);

        var promoted = await copy.DescribeAsync(Cancelled);
        Assert.Equal(promoted.EndOffset, promoted.PromotionOffset);
        for (var i = 0; i < 20; i++)
        {
            await model.CheckAsync(copy);
        }
    }

    [Fact]
    public async Task Copies_OfIdsWhoseTimeCameFromDeletedOrAbortedRecords_AreEqual()
    {
        await using var source = new Site();
        await source.InitializeAsync();
        await source.Hosts[0].WaitForFeatureLevelAsync(FeatureLevel.Streams, Cancelled);
        await using var link = new TestLink(source, sites.Target, LinkProtocol.ClusterLog);
        var topic = await link.AddTopicAsync("t", records: 0);
        var expected = await WriteAsync(source, topic);

        using var repository = new BackupRepository(new DirectoryObjectStore(Path.Combine(source.Folder, "b")), null);
        var run = new BackupRun(transfers: 1, warn: static _ => { });
        await new BackupWriter(source.Native.Access, repository, run).CreateAsync(isFull: true, Cancelled);
        var manifest = (await repository.FindAsync(null, Cancelled)).ReadManifest(null);
        await new BackupRestorer(source.Native.Access, repository, run).RestoreAsync(manifest, "copy", 0, Cancelled);
        await link.StartAsync(topic);
        await link.PromoteAsync(topic);

        var description = await source.Native.GetLog(topic).DescribeAsync(Cancelled);
        foreach (var copy in new[] { source.Native.GetLog("copy"), sites.Target.Native.GetLog(topic) })
        {
            Assert.Equal(expected, await ReadAsync(copy));
            var copied = await copy.DescribeAsync(Cancelled);
            Assert.Equal(description.EndOffset, copied.PromotionOffset);

            // Only the original can count deleted records exactly.
            Assert.Equal(description, copied with { RecordsAdded = description.RecordsAdded, PromotionOffset = null });
        }
    }

    private static async Task<RecordId[]> WriteAsync(Site site, string topic)
    {
        var log = site.Native.GetLog(topic);
        await using var producer = site.Native.CreateProducer(new() { ReportIds = true });
        await producer.ProduceAsync(new(topic, new byte[1]) { Timestamp = Future }, Cancelled);
        await site.ProduceAsync(topic, records: 3);
        await using (var transactional = site.Native.CreateTransactionalProducer(topic))
        {
            await using var aborted = await transactional.BeginTransactionAsync(Cancelled);
            await aborted.ProduceAsync(new(topic, new byte[1]) { Timestamp = Future.AddSeconds(1) }, Cancelled);
        }

        await UntilAsync(async () => (await log.DescribeAsync(Cancelled)).EndOffset == 6);
        await site.ProduceAsync(topic);
        var time = Future.ToUnixTimeMilliseconds();
        Assert.Equal(2, await log.TrimBeforeAsync(new(time, 2), default, Cancelled));
        Assert.Equal(1, await log.HideAsync([new(time, 3)], Cancelled));
        RecordId[] expected = [new(time, 2), new(time + 1000, 6)];
        Assert.Equal(expected, await ReadAsync(log));
        return expected;
    }

    private static ValueTask<RecordId[]> ReadAsync(RecordLog log) =>
        log.ReadAsync(new(), Cancelled).Select(static one => one.Id).ToArrayAsync(Cancelled);
}
