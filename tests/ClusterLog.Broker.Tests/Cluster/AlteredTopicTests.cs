using System.Globalization;
using System.Text;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>Topics of real brokers whose settings change while they are in use.</summary>
[Trait("Category", "Sweep")]
public sealed class AlteredTopicTests
{
    private const string Topic = "t";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Durability_ChangedThereAndBackUnderLoad_HoldsForEveryPartitionAndLosesNothing()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled, options =>
        {
            TestCluster.UseFsync(options);
            // Only what asks for its sync is synced.
            options.Storage.UnsyncedTimeMax = TimeSpan.FromMinutes(1);
            options.Storage.UnsyncedBytesMax = 64 << 20;
        });
        await cluster.WaitUntilLevelAsync(FeatureLevel.Settings, Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync(Topic, Options(3, ("durability", "memory")), Cancelled);
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        var acknowledged = new List<string>();
        var load = ProduceAsync(client, acknowledged, stopping.Token);
        for (var round = 0; round < 3; round++)
        {
            await AlterAsync(client, "durability", "disk");
            Assert.Equal("disk", await SettingAsync(client, "durability"));
            await AllSyncedAsync(cluster);
            await GoOnAsync(load, acknowledged);
            Assert.All(cluster.Running, static broker => Assert.Equal(0, broker.UnsyncedBytes));
            await AlterAsync(client, "durability", "memory");
            while (cluster.Running.Any(static broker => broker.UnsyncedBytes == 0))
            {
                await GoOnAsync(load, acknowledged);
            }
        }

        await cluster.StopBrokerAsync(2, abruptly: true);
        await AlterAsync(client, "durability", "disk");
        await GoOnAsync(load, acknowledged);
        await cluster.StartBrokerAsync(2, Cancelled);
        await cluster.WaitUntilReadyAsync(Cancelled);
        await GoOnAsync(load, acknowledged);
        await AllSyncedAsync(cluster);
        await stopping.CancelAsync();
        await load;
        Assert.Equal(acknowledged.Order(), (await ReadAsync(client)).Order());
    }

    [Fact]
    public async Task Durability_ToDiskWithoutAMajority_TimesOutAndIsDoneWhenThereIsOne()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled);
        await cluster.WaitUntilLevelAsync(FeatureLevel.Settings, Cancelled);
        await using var client = cluster.CreateClient();
        var four = new CreateTopicOptions { Partitions = 4, Replicas = 1, Config = new Dictionary<string, string> { ["durability"] = "memory" } };
        await client.Admin.CreateTopicAsync(Topic, four, Cancelled);
        await cluster.StopBrokerAsync(3);
        await using var hurried = cluster.CreateClient(TimeSpan.FromSeconds(2));
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => AlterAsync(hurried, "durability", "disk"));
        Assert.Equal(ErrorCode.RequestTimedOut, error.Code);
        await cluster.StartBrokerAsync(3, Cancelled);
        await AlterAsync(client, "durability", "disk");
    }

    [Fact]
    public async Task MaxRecordBytes_HoldsAtCreationAndWhenChanged_ForTheRecordNotTheBatch()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled, options => options.Limits.RecordBytesMax = 64 << 10);
        await cluster.WaitUntilLevelAsync(FeatureLevel.Settings, Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync(Topic, Options(1, ("max.record.bytes", "1000")), Cancelled);
        Assert.Equal("1000", await SettingAsync(client, "max.record.bytes"));
        await using var producer = client.CreateProducer(new ProducerOptions { Linger = TimeSpan.FromSeconds(1) });

        // Together they have fewer bytes than so many records may have: it is the one that counts.
        Task<DeliveryReport>[] mixed = [.. new[] { 10, 2000, 10 }.Select(bytes => SendAsync(producer, bytes))];
        await producer.FlushAsync(Cancelled);
        var refused = await Assert.ThrowsAsync<ClusterLogException>(() => mixed[1]);
        Assert.Equal(ErrorCode.RecordTooLarge, refused.Code);
        Assert.Contains(
            "a record has at most 1000 bytes (the topic's max.record.bytes), but record 1 of 3 has",
            refused.Message,
            StringComparison.Ordinal);
        Assert.Equal((0, 1), ((await mixed[0]).Offset.Value, (await mixed[2]).Offset.Value));

        Task<DeliveryReport>[] small = [.. Enumerable.Repeat(900, 5).Select(bytes => SendAsync(producer, bytes))];
        await producer.FlushAsync(Cancelled);
        await Task.WhenAll(small);

        await AlterAsync(client, "max.record.bytes", "32KiB");
        var larger = SendAsync(producer, 2000);
        await producer.FlushAsync(Cancelled);
        await larger;
        await AlterAsync(client, "max.record.bytes", "default");
        Assert.Equal("-1", await SettingAsync(client, "max.record.bytes"));
        Assert.Equal(8, (await ReadAsync(client)).Count);

        foreach (var tooMuch in new[] { "17825793", "1GiB" })
        {
            var error = await Assert.ThrowsAsync<ClusterLogException>(() => AlterAsync(client, "max.record.bytes", tooMuch));
            Assert.Equal(ErrorCode.InvalidArgument, error.Code);
            Assert.Contains("must be at most 17825792 bytes", error.Message, StringComparison.Ordinal);
            error = await Assert.ThrowsAsync<ClusterLogException>(
                () => client.Admin.CreateTopicAsync("u", Options(1, ("max.record.bytes", tooMuch)), Cancelled));
            Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        }
    }

    // The alter waits for a majority; the others are there a moment later.
    private static async Task AllSyncedAsync(TestCluster cluster)
    {
        while (cluster.Running.Any(static broker => broker.UnsyncedBytes > 0))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, Cancelled);
        }
    }

    private static CreateTopicOptions Options(int partitions, params (string Name, string Value)[] settings) => new()
    {
        Partitions = partitions,
        Config = settings.ToDictionary(setting => setting.Name, setting => setting.Value),
    };

    private static async Task AlterAsync(ClusterLogClient client, string name, string value) =>
        await client.Admin.AlterTopicAsync(Topic, new Dictionary<string, string> { [name] = value }, Cancelled);

    private static async Task<string> SettingAsync(ClusterLogClient client, string name) =>
        (await client.Admin.DescribeTopicAsync(Topic, Cancelled)).Config.Single(setting => setting.Key == name).Value;

    private static Task<DeliveryReport> SendAsync(Producer producer, int bytes) =>
        producer.ProduceAsync(new ProducerRecord { Topic = Topic, Partition = 0, Value = new byte[bytes] }, Cancelled);

    private static async Task ProduceAsync(ClusterLogClient client, List<string> acknowledged, CancellationToken stopping)
    {
        await using var producer = client.CreateProducer(new ProducerOptions { Linger = TimeSpan.Zero });
        for (var number = 0; !stopping.IsCancellationRequested; number++)
        {
            var value = number.ToString(CultureInfo.InvariantCulture);
            await producer.ProduceAsync(
                new ProducerRecord { Topic = Topic, Partition = number % 3, Value = Encoding.UTF8.GetBytes(value) }, Cancelled);
            lock (acknowledged)
            {
                acknowledged.Add(value);
            }
        }
    }

    private static async Task GoOnAsync(Task load, List<string> acknowledged)
    {
        for (var target = Count() + 20; Count() < target;)
        {
            Assert.False(load.IsCompleted, $"{load.Exception}");
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, Cancelled);
        }

        int Count()
        {
            lock (acknowledged)
            {
                return acknowledged.Count;
            }
        }
    }

    private static async Task<List<string>> ReadAsync(ClusterLogClient client)
    {
        var values = new List<string>();
        await foreach (var record in client.ConsumeAsync(new ConsumeOptions { Topic = Topic, UntilEnd = true }, Cancelled))
        {
            values.Add(Encoding.UTF8.GetString(record.Value!.Value.Span));
        }

        return values;
    }
}
