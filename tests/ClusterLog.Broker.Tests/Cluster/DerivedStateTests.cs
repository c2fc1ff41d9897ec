using System.Text;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>A broker gives the same answers after its derived files are damaged or its size settings change.</summary>
[Trait("Category", "Sweep")]
public sealed class DerivedStateTests
{
    private const int Keys = 16_000;
    private const int Ids = 2_500;
    private const int HangsAfterMs = 120_000;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory(Timeout = HangsAfterMs)]
    [InlineData(0.5)]
    [InlineData(null)]
    public async Task Restart_DerivedFilesTruncatedOrMissing_AnswersAsBefore(double? partKept)
    {
        await using var cluster = await StartAndFillAsync();
        await cluster.StopBrokerAsync(1);
        foreach (var pattern in new[] { "log.0", "*.idx", "*.ckp", "*.free" })
        {
            // The metadata log is trimmed to its checkpoint, which makes that one primary data.
            var paths = Directory.GetFiles(cluster.OptionsOf(1).DataDirectory, pattern, SearchOption.AllDirectories)
                .Where(static path => Path.GetFileName(Path.GetDirectoryName(path)) != $"{Raft.GroupId.Metadata}").ToList();
            Assert.True(paths.Count > 0 || pattern == "*.free", $"No file matches {pattern}.");
            paths.ForEach(path => FileDamage.TruncateOrDelete(path, partKept));
        }

        await StartAndCheckAsync(cluster);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Restart_SizeSettingsRaisedThenLowered_AnswersAsBefore()
    {
        await using var cluster = await StartAndFillAsync();
        foreach (var scale in new[] { 3, 1 })
        {
            await cluster.StopBrokerAsync(1);
            SetSizes(cluster.OptionsOf(1), scale);
            await StartAndCheckAsync(cluster);
        }
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task KeyIndex_CannotBeOpened_IsReportedByHealthAndRecovers()
    {
        await using var cluster = await StartAndFillAsync();
        await cluster.StopBrokerAsync(1);
        var folder = Path.Combine(cluster.OptionsOf(1).DataDirectory, "keys");
        Directory.Delete(folder, recursive: true);
        await File.WriteAllTextAsync(folder, "not a directory", Token);
        await cluster.StartBrokerAsync(1, Token);
        var health = cluster[1].Health;
        while (health.Reasons is not [var only] || !only.StartsWith("the key index is unavailable", StringComparison.Ordinal))
        {
            await health.NextLook.WaitAsync(Token);
        }

        Assert.False(health.IsReady);
        File.Delete(folder);
        await cluster.WaitUntilReadyAsync(Token);
        await using var client = cluster.CreateClient();
        await CheckKeysAsync(client);
        Assert.Empty(health.Warnings);
    }

    private static void SetSizes(BrokerOptions options, int scale)
    {
        TestCluster.UseFsync(options);
        var (storage, limits) = (options.Storage, options.Limits);
        (options.Compaction.IndexMemoryBytes, options.Compaction.MapBytesMax) = (scale << 20, scale * 100_000);
        (limits.MessageIdsInMemoryMax, limits.MessageIdsMax, limits.QueueRecordsMax) = (scale * 1_000, scale * 100_000, scale * 1_000);
        (limits.FrameBytesMax, limits.RecordBytesMax, limits.FetchBytesMax) = (scale << 19, scale << 18, scale << 18);
        (storage.WalFileBytes, storage.WalSpareFilesMax, storage.UnsyncedBytesMax) = (scale << 21, scale, scale * 10_000);
        (storage.SegmentBytesMax, storage.SegmentFlushBytes, storage.SegmentFilesOpenMax) = (scale * 30_000, scale, scale);
        (storage.CheckpointBytes, storage.CheckpointEntries, storage.TailBytesMax) = (scale * 10_000, scale * 100, scale * 10_000);
        options.Shards = scale;
    }

    private static async Task<TestCluster> StartAndFillAsync()
    {
        var cluster = await TestCluster.StartAsync(1, Token, static options => SetSizes(options, 1));
        await cluster.WaitUntilLevelAsync(FeatureLevel.Spoken.Highest, Token);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync(
            "keys", new CreateTopicOptions { Partitions = 1, Config = new Dictionary<string, string> { ["cleanup"] = "compact" } }, Token);
        await client.Admin.CreateTopicAsync("tasks", new CreateTopicOptions { Partitions = 1 }, Token);
        await client.Admin.CreateSubscriptionAsync("work", "tasks", new SubscriptionOptions(), Token);
        await SendAsync(client, Ids, TaskRecord);
        await SendAsync(client, Keys, static i => new ProducerRecord("keys", Bytes(i)) { Key = Bytes(i) });
        await CheckKeysAsync(client);
        return cluster;
    }

    private static async Task StartAndCheckAsync(TestCluster cluster)
    {
        await cluster.StartBrokerAsync(1, Token);
        await using var client = cluster.CreateClient();
        await CheckKeysAsync(client);
        Assert.All(await SendAsync(client, Ids, TaskRecord), static (report, i) => Assert.Equal((true, i), (report.IsDuplicate, report.Offset.Value)));
        var records = await client.ConsumeAsync(new ConsumeOptions { Topic = "keys", UntilEnd = true }, Token).CountAsync(Token);
        Assert.Equal(Keys, records);

        // The delayed tasks are still held back, and none is lost.
        await SendAsync(client, 1, static _ => new ProducerRecord("tasks", Bytes(0)));
        await using var worker = client.OpenWorker("work");
        var tasks = await worker.ReceiveAsync(10, cancellationToken: Token);
        Assert.Single(tasks);
        await worker.AckAsync(tasks, Token);
        Assert.Equal(Ids, (await client.Admin.DescribeSubscriptionAsync("work", Token)).Partitions[0].Aside);
    }

    private static async Task CheckKeysAsync(ClusterLogClient client)
    {
        for (var i = 0; i < Keys; i += 151)
        {
            Assert.Equal(Bytes(i), (await client.GetAsync("keys", Bytes(i), Token))?.Value?.ToArray());
        }
    }

    private static async Task<DeliveryReport[]> SendAsync(ClusterLogClient client, int count, Func<int, ProducerRecord> record)
    {
        await using var producer = client.CreateProducer();
        var reports = new List<DeliveryReport>();
        foreach (var chunk in Enumerable.Range(0, count).Chunk(1_000))
        {
            reports.AddRange(await Task.WhenAll(chunk.Select(i => producer.ProduceAsync(record(i), Token))));
        }

        return [.. reports];
    }

    private static ProducerRecord TaskRecord(int i) => new("tasks", Bytes(i)) { MessageId = $"id-{i}", DeliverAfter = TimeSpan.FromHours(1) };

    private static byte[] Bytes(int i) => Encoding.UTF8.GetBytes($"{i}");
}
