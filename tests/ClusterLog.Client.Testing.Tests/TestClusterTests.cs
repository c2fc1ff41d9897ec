using System.Collections.Concurrent;
using System.Text;
using ClusterLog.Protocol;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Testing.Tests;

/// <summary>A cluster as other people's tests use it.</summary>
public sealed class TestClusterTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Start_ByDefault_ServesProducersAndGroupsAtOnce()
    {
        var options = new TestClusterOptions { Topics = ["orders", "payments"], PartitionsDefault = 3 };
        await using var cluster = await TestCluster.StartAsync(options, Cancelled);
        await using var client = cluster.CreateClient();
        Assert.Equal(
            [new TopicSummary("orders", 3, 1, 0), new TopicSummary("payments", 3, 1, 0)], await client.Admin.ListTopicsAsync(Cancelled));

        await using var producer = client.CreateProducer(new ProducerOptions { Compression = CompressionType.Gzip });
        await producer.ProduceAsync(new ProducerRecord("orders", "apples"u8.ToArray()), Cancelled);
        Assert.Equal("apples", await ConsumeOneAsync(client));
    }

    [Fact]
    public async Task Start_BrokerThatWasStopped_HasItsAddressAndItsRecords()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["orders"] }, Cancelled);
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer();
        await using var impatient = client.CreateProducer(new ProducerOptions { DeliveryTimeout = TimeSpan.FromMilliseconds(300) });
        await producer.ProduceAsync(new ProducerRecord("orders", "apples"u8.ToArray()), Cancelled);

        await cluster.StopBrokerAsync();
        await cluster.StopBrokerAsync();
        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => impatient.ProduceAsync(new ProducerRecord("orders", "pears"u8.ToArray()), Cancelled));
        Assert.True(error.IsTransient);

        await cluster.StartBrokerAsync(cancellationToken: Cancelled);
        Assert.Equal("apples", await ConsumeOneAsync(client));
    }

    [Fact]
    public async Task Kill_OneBrokerOfThree_LosesNothing()
    {
        var options = new TestClusterOptions { Brokers = 3, Topics = ["orders"] };
        await using var cluster = await TestCluster.StartAsync(options, Cancelled);
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer();
        var record = new ProducerRecord("orders", "apples"u8.ToArray());
        await producer.ProduceAsync(record, Cancelled);
        var partition = Assert.Single((await client.Admin.DescribeTopicAsync("orders", Cancelled)).Partitions);
        Assert.Equal(3, partition.Replicas.Count);

        var leader = partition.Leader!.Value.Value;
        await cluster.KillBrokerAsync(leader);
        Assert.Equal(1, (await producer.ProduceAsync(record, Cancelled)).Offset.Value);
        await cluster.StartBrokerAsync(leader, Cancelled);
        Assert.Equal("apples", await ConsumeOneAsync(client));
    }

    [Fact]
    public async Task Start_AfterAllWereStopped_NeedsNoMajorityForTheFirst()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Brokers = 3, Topics = ["orders"] }, Cancelled);
        await Task.WhenAll(cluster.KillBrokerAsync(1), cluster.KillBrokerAsync(2), cluster.KillBrokerAsync(3));
        await cluster.StartBrokerAsync(2, Cancelled);
        await cluster.StartBrokerAsync(3, Cancelled);
        await using var client = cluster.CreateClient();
        Assert.Single(await client.Admin.ListTopicsAsync(Cancelled));
    }

    [Fact]
    public async Task Start_ManyAtATime_ShareNothing()
    {
        var clusters = await Task.WhenAll(Enumerable.Range(0, 8).Select(
            static i => TestCluster.StartAsync(new TestClusterOptions { Topics = [$"topic-{i}"] }, Cancelled)));
        for (var i = 0; i < clusters.Length; i++)
        {
            await using var client = clusters[i].CreateClient();
            Assert.Equal($"topic-{i}", Assert.Single(await client.Admin.ListTopicsAsync(Cancelled)).Name);
        }

        await Task.WhenAll(clusters.Select(static cluster => cluster.DisposeAsync().AsTask()));
        Assert.All(clusters, static cluster => Assert.False(Directory.Exists(cluster.Folder)));
    }

    [Fact]
    public async Task Start_TopicThatCannotBe_FailsAsTheClusterSays()
    {
        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => TestCluster.StartAsync(new TestClusterOptions { Topics = ["no spaces"] }, Cancelled));
        Assert.Equal(ErrorCode.InvalidTopicName, error.Code);
    }

    [Fact]
    public async Task Start_WithLoggers_LogsThereAndOnlyThere()
    {
        using var loggers = new RecordingLoggers();
        await using (var cluster = await TestCluster.StartAsync(new TestClusterOptions { LoggerFactory = loggers }, Cancelled))
        {
            await using var client = cluster.CreateClient();
            Assert.Same(loggers, client.Options.LoggerFactory);
        }

        Assert.Contains(loggers.Messages, static message => message.Contains("Broker 1", StringComparison.OrdinalIgnoreCase));
        Assert.DoesNotContain(loggers.Levels, static level => level >= LogLevel.Warning);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(4, 1)]
    [InlineData(1, 0)]
    public async Task Start_OutOfRange_IsRefused(int brokers, int partitions) => await Assert.ThrowsAsync<ArgumentOutOfRangeException>(
        () => TestCluster.StartAsync(new TestClusterOptions { Brokers = brokers, PartitionsDefault = partitions }, Cancelled));

    /// <summary>The value of the first record that a new member of a group gets from the topic "orders".</summary>
    private static async Task<string> ConsumeOneAsync(ClusterLogClient client)
    {
        var values = new ConcurrentQueue<string>();
        using var done = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        await client.ConsumeAsync(
            "billing",
            ["orders"],
            async (record, _) =>
            {
                values.Enqueue(Encoding.UTF8.GetString(record.Value!.Value.Span));
                await done.CancelAsync();
            },
            cancellationToken: done.Token);
        return values.First();
    }
}
