using System.Diagnostics.Metrics;
using System.Text;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Encryption;

namespace ClusterLog.Broker.Tests.Cluster;

[Trait("Category", "Sweep")]
public sealed partial class TieredStorageTests : IAsyncDisposable
{
    private const int Records = 100;
    private static readonly DateTimeOffset Epoch = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("clusterlog-tiered-");
    private readonly CancellationTokenSource _timeout = new(TimeSpan.FromMinutes(2));
    private readonly Meter _meter = new("tiered-test");
    private TestCluster _cluster = null!;
    private ClusterLogClient _client = null!;

    private CancellationToken Token => _timeout.Token;

    private string Store => Path.Combine(_folder.FullName, "store");

    private string[] Objects => Directory.GetFiles(Store, "*.seg", SearchOption.AllDirectories);

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
        _folder.Delete(recursive: true);
        _timeout.Dispose();
        _meter.Dispose();
    }

    [Fact]
    public async Task Readers_OfEncryptedAndMergedObjectsAfterARestart_SeeOnlyCommittedRecords()
    {
        var keyFile = Path.Combine(_folder.FullName, "key");
        await File.WriteAllBytesAsync(keyFile, MasterKeyFile.Encode(EncryptionKey.Generate()), Token);
        await StartAsync(options => (options.Encryption.KeyFile, options.TieredStorage.MergeFrom) = (keyFile, 20));
        await AlterAsync("remote.storage.enable=true local.retention.bytes=16KiB");
        await using (var producer = _client.CreateTransactionalProducer("id"))
        {
            await using var aborted = await producer.BeginTransactionAsync(Token);
            await aborted.ProduceAsync(Record(Records), Token);
        }

        await UntilAsync(static partition => partition.StableOffset == 2);
        await ProduceAsync();
        await UntilAsync(static partition => partition.Replica.Log.FirstOffset > 70 && partition.Remote!.Segments.Length < 20);
        await _cluster.StopBrokerAsync(1);
        Assert.All(Objects, static path => Assert.DoesNotContain("record", File.ReadAllText(path), StringComparison.Ordinal));
        await _cluster.StartBrokerAsync(1, Token);

        Assert.Equal(Values(0), await ReadAsync("t"));
        Assert.Equal(new Offset(32), (await _client.Admin.ListOffsetsAsync("t", StartPosition.AtTimestamp(Epoch.AddSeconds(30)), Token))[0].Offset);
        await _client.Admin.CreateTopicAsync("dead", 1, 1, Token);
        await _client.Admin.CreateSubscriptionAsync("s", "t", new() { From = StartPosition.Earliest, Settings = Settings($"{SubscriptionSetting.DeadLetterTopic}=dead") }, Token);
        await using var worker = _client.OpenWorker("s");
        await worker.RejectAsync(await worker.ReceiveAsync(1, cancellationToken: Token), "", Token);
        Assert.Equal(Value(0), await _client.ConsumeAsync(new() { Topic = "dead" }, Token).Select(Text).FirstAsync(Token));
        await worker.DisposeAsync();
        await _client.Admin.SeekSubscriptionAsync("s", StartPosition.AtOffset(12), new() { SkipEarlier = true }, Token);
        Assert.Equal(Value(10), Text((await _client.Admin.PeekAsync("s", cancellationToken: Token))[0].Record));
        await AssertRefusedAsync("no delivery history", () => _client.Admin.TraceRecordAsync("s", 0, new Offset(12), Token));
    }

    [Fact]
    public async Task Retention_AfterAnOutage_SpansBothTiersAndDeletesOnlyItsOwnObjects()
    {
        await File.WriteAllTextAsync(Store, "not a directory", Token);
        await StartAsync();
        await AlterAsync("remote.storage=true local.retention.ms=1 segment.bytes=4KiB retention.bytes=1MiB");
        await ProduceAsync(delayed: 30);
        Assert.Equal(Values(0), await ReadAsync("t"));
        File.Delete(Store);
        await UntilAsync(static partition => partition.Replica.Log.FirstOffset == Records);
        Assert.Equal(Values(0), await ReadAsync("t"));

        // The delayed record keeps its object for workers.
        await AlterAsync("retention.bytes=50KiB");
        await UntilAsync(partition => partition is { StartOffset: > 20 and <= 30, FirstOffset: > 45 and < 60 } && partition.Remote!.Segments.Length == Objects.Length);
        await _client.Admin.TrimTopicAsync("t", StartPosition.AtOffset(77), cancellationToken: Token);
        Assert.Equal(Values(77), await ReadAsync("t"));

        var foreign = Path.Combine(Path.GetDirectoryName(Objects[0])!, "01-1.seg");
        await File.WriteAllTextAsync(foreign, "", Token);
        await _client.Admin.DeleteTopicAsync("t", Token);
        while (Objects.Length > 1)
        {
            await Task.Delay(20, Token);
        }

        Assert.Equal([foreign], Objects);
    }

    [Theory]
    [InlineData("ms")]
    [InlineData("bytes")]
    public async Task ZeroRetention_DeletesOnlyFromTheTierThatItNames(string unit)
    {
        await StartAsync();
        await _cluster.WaitUntilLevelAsync(FeatureLevel.KafkaTools, Token);
        await AlterAsync($"remote.storage=true local.retention.{unit}=0 segment.ms=1 segment.bytes=16KiB");
        await ProduceAsync();
        await UntilAsync(static partition => partition.Replica.Log.FirstOffset > 70);
        Assert.Equal(Values(0), await ReadAsync("t"));

        await AlterAsync($"retention.{unit}=0");
        await UntilAsync(partition => partition.StartOffset == Records && Objects.Length == 0);
        await AlterAsync($"retention.{unit}=-1");
        await UntilAsync(static partition => !partition.Address.Config.HasRetention);
        await ProduceAsync();
        await UntilAsync(static partition => partition.Replica.Log.FirstOffset > Records + 70);
        Assert.Equal(Values(0), await ReadAsync("t"));
    }

    [Fact]
    public async Task Consume_ObjectsOfManyBlocks_ReturnsEveryRecord()
    {
        await StartAsync();
        await AlterAsync("remote.storage=true segment.bytes=10MiB");
        await ProduceAsync(padding: 250_000);
        await AlterAsync("local.retention.time=1ms");
        await UntilAsync(static partition => partition.Replica.Log.FirstOffset == Records);

        Assert.Equal(Values(0).Select(static value => value.PadRight(250_000)), await ReadAsync("t"));
    }

    [Fact]
    public async Task Upload_WhileBrokersHaveDifferentStores_WaitsUntilTheyShareOne()
    {
        await StartAsync(options => options.TieredStorage.Location += options.BrokerId == 1 ? "" : "-other", brokers: 2);
        await AlterAsync("remote.storage=true local.retention.bytes=16KiB");
        await ProduceAsync();
        using var http = new HttpClient();
        for (var before = await ErrorsAsync(); await ErrorsAsync() == before;)
        {
            await Task.Delay(50, Token);
        }

        Assert.Empty(_folder.GetFiles("*.seg", SearchOption.AllDirectories));
        await _cluster.StopBrokerAsync(2);
        _cluster.OptionsOf(2).TieredStorage.Location = Store;
        await _cluster.StartBrokerAsync(2, Token);
        await UntilAsync(static partition => partition.Replica.Log.FirstOffset > 0);

        async Task<string> ErrorsAsync() => string.Concat(
            (await Task.WhenAll(_cluster.Running.Select(broker => http.GetStringAsync(new Uri($"http://{broker.HttpEndPoint}/metrics"), Token))))
            .SelectMany(static page => page.Split('\n'))
            .Where(static line => line.StartsWith("clusterlog_broker_tiered_errors", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Alter_ToWhatIsNotSupported_NamesTheSetting()
    {
        await StartAsync();
        await AssertRefusedAsync("need remote.storage=true", () => AlterAsync("local.retention.time=1h"));
        await AssertRefusedAsync("'true' or 'false'", () => AlterAsync("remote.storage=maybe"));
        await AlterAsync("remote.storage=TRUE local.retention.bytes=-2 local.retention.ms=-2");
        await AssertRefusedAsync("with cleanup=compact", () => AlterAsync("cleanup=compact"));
        await AssertRefusedAsync("with durability=memory", () => AlterAsync("durability=memory"));
        await AssertRefusedAsync("cannot be turned off", () => AlterAsync("remote.storage=default"));
        _cluster.OptionsOf(1).TieredStorage.Location = "";
        await AssertRefusedAsync("TieredStorage.Location", () => AlterAsync("remote.storage=true"));
    }

    private static string Value(int number) => $"record {number}".PadRight(1000);

    private static IEnumerable<string> Values(int first) => Enumerable.Range(first, Records - first).Select(Value);

    private static ProducerRecord Record(int number, int padding = 0) =>
        new("t", Encoding.UTF8.GetBytes(Value(number).PadRight(padding))) { Timestamp = Epoch.AddSeconds(number) };

    private static string Text(ConsumedRecord record) => Encoding.UTF8.GetString(record.Value!.Value.Span);

    private static Dictionary<string, string> Settings(string text) => text.Split(' ').Select(static one => one.Split('=')).ToDictionary(one => one[0], one => one[1]);

    private static async Task AssertRefusedAsync(string expected, Func<Task> call) =>
        Assert.Contains(expected, (await Assert.ThrowsAnyAsync<ClusterLogException>(call)).Message, StringComparison.Ordinal);

    private async Task StartAsync(Action<BrokerOptions>? configure = null, int brokers = 1)
    {
        _cluster = await TestCluster.StartAsync(brokers, Token, options =>
        {
            (options.Storage.SegmentFlushBytes, options.Storage.SegmentFlushInterval) = (1, TimeSpan.Zero);
            (options.TieredStorage.Location, options.TieredStorage.CollectInterval) = (Store, TimeSpan.FromMilliseconds(200));
            configure?.Invoke(options);
        });
        _client = _cluster.CreateClient();
        await _cluster.WaitUntilLevelAsync(FeatureLevel.ObjectStorage, Token);
        await _client.Admin.CreateTopicAsync("t", 1, brokers, Token);
    }

    private async Task AlterAsync(string settings) => await _client.Admin.AlterTopicAsync("t", Settings(settings), Token);

    private async Task ProduceAsync(int delayed = -1, int padding = 0)
    {
        await using var producer = _client.CreateProducer(new() { Linger = TimeSpan.Zero });
        for (var i = 0; i < Records; i++)
        {
            await producer.ProduceAsync(Record(i, padding) with { DeliverAfter = i == delayed ? TimeSpan.FromHours(1) : null }, Token);

            // The log is cut only at checkpoints, and none is taken while a slow disk is writing the previous one.
            await UntilAsync(static partition => partition.CheckpointPace.BytesMax > 1024
                || partition.HighWatermark - (partition.Replica.Log.LatestCheckpoint?.NextOffset ?? 0) < 8);
        }
    }

    private ValueTask<List<string>> ReadAsync(string topic) =>
        _client.ConsumeAsync(new() { Topic = topic, UntilEnd = true }, Token).Select(Text).ToListAsync(Token);

    private async Task UntilAsync(Func<Partition, bool> condition)
    {
        await _cluster[1].Metadata.WaitForVersionAsync(new(_cluster.Running.Max(one => one.Metadata.Snapshot.Version.Value)), Token);
        var group = _cluster[1].Metadata.Snapshot.Topics["t"].Partitions[0].Group;
        while (!await _cluster[1].Shards.AskAsync(group, shard => shard.Find(group)?.Machine is Partition partition && condition(partition)))
        {
            await Task.Delay(20, Token);
        }
    }
}
