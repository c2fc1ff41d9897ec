using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Links.KafkaSources;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Shards;
using static ClusterLog.Kafka.Tests.KafkaCluster;
using static ClusterLog.Links.Tests.Native.SourceProbe;

namespace ClusterLog.Links.Tests.Native;

[Trait("Category", "Sweep")]
public sealed class SourceHistoryTests(TwoSites sites)
{
    [Fact]
    public async Task Compaction_IsReportedWithItsHorizon_AndKeepsMarksValid()
    {
        await using var site = new EagerSite();
        await site.InitializeAsync();
        var topic = await site.CreateWithAsync("cleanup=compact", "tombstone.grace=0s");
        await using var source = sites.Target.Open(site.LinkTo(LinkProtocol.ClusterLog, topic));
        await using var producer = site.Native.CreateProducer();
        await producer.ProduceAsync(Record(topic, "old") with { Key = "k"u8.ToArray() }, Cancelled);
        var before = await source.FetchAsync(topic, 0);
        Assert.Equal(("0=old", false), (before.Text(), before.HasCompactedGap));

        await producer.ProduceAsync(ProducerRecord.Deletion(topic, "k"u8.ToArray()), Cancelled);
        await UntilAsync(async () => await source.FetchAsync(topic, 0) is { NextOffset: 2 } read && read.Text() == "");

        var after = await source.FetchAsync(topic, before.NextOffset, before.Mark);
        Assert.Equal((FetchOutcome.Read, true, 2), (after.Outcome, after.HasCompactedGap, after.TombstoneHorizon));

        // Over Kafka's protocol, the emptied batches must not look like aborted ones.
        await using var kafka = new KafkaSource(
            new(site.LinkTo(LinkProtocol.Kafka, topic), new(), sites.Target.Services[1]));
        await kafka.LocateAsync([topic], Cancelled);
        await using var reader = kafka.OpenReader(1);
        using var fetch = await reader.FetchAsync([new(new(topic, 0), default, 0, -1)], 1000, TimeSpan.Zero, Cancelled);
        Assert.True(fetch.Partitions[0].HasCompactedGap);
    }

    [Fact]
    public async Task Recovery_ThatReusesOffsets_IsTruncated_AlsoOnceTheyAreTiered()
    {
        await using var site = new EagerSite { Size = 2 };
        await site.InitializeAsync();
        var topic = await site.CreateWithAsync("segment.bytes=4KiB", "deduplication.window=0s");
        await using var source = sites.Target.Open(site.LinkTo(LinkProtocol.ClusterLog, topic));
        await site.WriteAsync(topic, "kept");
        var (kept, id) = (await source.FetchAsync(topic, 0), (await source.LocateAsync([], Cancelled)).ClusterId);
        var options = site.Hosts[0].Options;

        await Task.WhenAll(site.KillAsync(1), site.KillAsync(2));
        Copy(options.DataDirectory, $"{options.DataDirectory}.saved");
        await Task.WhenAll(site.StartAsync(1), site.StartAsync(2));
        await site.WriteAsync(topic, "lost");
        var lost = await source.FetchAsync(topic, 1, kept.Mark);
        Assert.Equal("1=lost", lost.Text());

        await Task.WhenAll(site.KillAsync(1), site.KillAsync(2));
        Directory.Delete(options.DataDirectory, recursive: true);
        Directory.Move($"{options.DataDirectory}.saved", options.DataDirectory);

        // The saved directory stands for a replica that lagged. A renewed holder record would mark it as a copy.
        foreach (var folder in Directory.GetDirectories(site.Folder, "holders", SearchOption.AllDirectories))
        {
            Directory.Delete(folder, recursive: true);
        }

        var recovery = new OfflineRecovery(options, []);
        await recovery.ExecuteAsync(recovery.Plan([2])!, TimeProvider.System);
        await site.StartAsync(1);
        await site.WriteAsync(topic, "other", "more");
        await AssertOutcomesAsync();
        Assert.Equal(id, (await source.LocateAsync([], Cancelled)).ClusterId);

        await MoveToObjectStoreAsync(site, topic, offset: 3);
        await AssertOutcomesAsync();

        async Task AssertOutcomesAsync()
        {
            Assert.Equal(FetchOutcome.Truncated, (await source.FetchAsync(topic, 2, lost.Mark)).Outcome);
            Assert.Equal("1=other", (await source.FetchAsync(topic, 1, kept.Mark, bytesMax: 1)).Text());
        }
    }

    private static async Task MoveToObjectStoreAsync(Site site, string topic, long offset)
    {
        var settings = new Dictionary<string, string> { ["remote.storage"] = "true", ["local.retention.time"] = "1ms" };
        await site.Native.Admin.AlterTopicAsync(topic, settings, Cancelled);
        var group = site.Hosts[0].Metadata.Snapshot.Topics[topic].Partitions[0].Group;
        await UntilAsync(async () =>
        {
            await site.WriteAsync(topic, new string('x', 5000));
            return await site.Services[1].Shards.AskAsync(group, shard => shard.Find(group)?.Log.FirstOffset > offset);
        });
    }

    internal static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var entry in new DirectoryInfo(from).EnumerateFileSystemInfos())
        {
            Action<string, string> copy = entry is DirectoryInfo ? Copy : File.Copy;
            copy(entry.FullName, Path.Combine(to, entry.Name));
        }
    }

    private sealed class EagerSite : Site
    {
        internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client)
        {
            base.Configure(broker, client);
            (broker.Storage.SegmentFlushBytes, broker.Storage.SegmentFlushInterval) = (1, TimeSpan.Zero);
            broker.Compaction.Interval = TimeSpan.FromMilliseconds(100);
            broker.Compaction.SegmentAgeMax = TimeSpan.FromMilliseconds(50);
            broker.TieredStorage.Location = Path.Combine(Folder, "store");
        }
    }
}
