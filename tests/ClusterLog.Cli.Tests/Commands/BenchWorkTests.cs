using System.Text.Json;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class BenchWorkTests
{
    [Theory]
    [InlineData("--workers 8", 50)]
    [InlineData("--workers 1 --batch 7", 50)]
    [InlineData("--workers 8 --warm-up 1h", 0)]
    public async Task Work_Topic_IsAcknowledgedWholeAndTheSubscriptionIsGone(string shape, int records)
    {
        using var runner = WithRecords(records);
        Assert.Equal(0, await runner.RunAsync($"bench work --topic T {shape} -o json".Split(' ')));
        using var json = JsonDocument.Parse(runner.Output);
        Assert.Equal(records, json.RootElement.GetProperty("records").GetInt64());
        Assert.Equal(records * 10, json.RootElement.GetProperty("bytes").GetInt64());
        Assert.Equal(records, runner.Cluster.Acked.Count);
        Assert.Empty(runner.Cluster.Subscriptions);
        Assert.Equal("T", Assert.Single(await runner.Cluster.ListTopicsAsync(TestContext.Current.CancellationToken)).Name);
    }

    [Theory(Timeout = 60_000)]
    [InlineData("work")]
    [InlineData("work --workers 1 --batch 7")]
    [InlineData("group --members 1")]
    public async Task Bench_FewerRecordsThanOffsets_EndsWithThoseThatAreThere(string load)
    {
        using var runner = WithRecords(50);
        runner.Cluster.RemovedAtEnd = 3;
        Assert.Equal(0, await runner.RunAsync($"bench {load} --topic T -o json".Split(' ')));
        using var json = JsonDocument.Parse(runner.Output);
        Assert.Equal(50, json.RootElement.GetProperty("records").GetInt64());
    }

    [Fact]
    public async Task Work_WarmUp_DoesNotCount()
    {
        using var runner = WithRecords(50);
        Assert.Equal(0, await runner.RunAsync("bench", "work", "--topic", "T", "--warm-up", "1ms"));
        Assert.StartsWith(
            "Processed 50 records of T (2 partitions, 3 replicas, 64 handlers)",
            runner.Output,
            StringComparison.Ordinal);
        Assert.True(runner.Cluster.Acked.Count > 50);
    }

    [Fact]
    public async Task Latency_Workers_GetTheRecordsOfANewSubscription()
    {
        using var runner = WithRecords(0);
        Assert.Equal(0, await runner.RunAsync("bench", "latency", "--topic", "T", "--count", "3", "--workers", "5"));
        Assert.Contains("  to worker   p50 ", runner.Output, StringComparison.Ordinal);
        Assert.Equal(StartPosition.Latest, runner.Cluster.SubscriptionOptions!.From);
        Assert.Equal(5, runner.Cluster.WorkerOptions!.Workers);
        Assert.Equal(3, runner.Cluster.Acked.Count);
        Assert.Empty(runner.Cluster.Subscriptions);
    }

    private static CommandRunner WithRecords(int records)
    {
        var cluster = new MemoryCluster().With("T", 2);
        for (var i = 0; i < records; i++)
        {
            cluster.Append(new ProducerRecord("T", new byte[10]), static _ => { });
        }

        return new CommandRunner { Cluster = cluster };
    }
}
