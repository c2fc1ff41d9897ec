using System.IO.Compression;
using System.Text.Json;
using System.Xml.Linq;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class BenchTests
{
    [Fact]
    public async Task Produce_TopicThatIsMissing_IsCreatedAndFilled()
    {
        using var runner = new CommandRunner();
        Assert.Equal(0, await runner.RunAsync(
            "bench", "produce", "--topic", "T", "--partitions", "4", "--record-size", "100", "--count", "1001",
            "--connections", "3", "-o", "json"));
        Assert.Equal(1_001, runner.Cluster.Topic("T").Sum(list => list.Count));
        Assert.All(
            runner.Cluster.Topic("T").SelectMany(list => list),
            record => Assert.Equal(100, record.Value!.Value.Length));
        Assert.Equal(3, runner.Cluster.Producers.Count);
        using var json = JsonDocument.Parse(runner.Output);
        Assert.Equal(
            [
                "topic",
                "topicCreated",
                "partitions",
                "replicas",
                "acks",
                "durability",
                "compression",
                "recordSizeBytes",
                "connections",
                "rateRecordsPerSecond",
                "lingerMs",
                "batchBytesMax",
                "records",
                "bytes",
                "failed",
                "seconds",
                "recordsPerSecond",
                "mbPerSecond",
                "retries",
                "batches",
                "averageBatchBytes",
                "latencyMs",
                "latencyByPercentile",
                "throughputOverTime",
                "setup",
            ],
            json.RootElement.EnumerateObject().Select(field => field.Name));
        Assert.True(json.RootElement.GetProperty("topicCreated").GetBoolean());
        Assert.Equal(100_100, json.RootElement.GetProperty("bytes").GetInt64());
        Assert.Equal(3, json.RootElement.GetProperty("retries").GetInt64());
        Assert.Equal(4, json.RootElement.GetProperty("partitions").GetInt32());
        Assert.True(json.RootElement.GetProperty("recordsPerSecond").GetDouble() > 0);
    }

    [Fact]
    public async Task Produce_WithARate_CountsLatencyFromTheIntendedStart()
    {
        // Ten records at 10,000 a second, each acknowledged after 1 to 10 ms: never less than that.
        using var runner = new CommandRunner { Cluster = new MemoryCluster().With("T") };
        Assert.Equal(0, await runner.RunAsync(
            "bench", "produce", "--topic", "T", "--count", "10", "--rate", "10000", "--output", "json"));
        using var json = JsonDocument.Parse(runner.Output);
        Assert.False(json.RootElement.GetProperty("topicCreated").GetBoolean());
        Assert.True(json.RootElement.GetProperty("latencyMs").GetProperty("max").GetDouble() >= 10);
        Assert.Equal(10_000, json.RootElement.GetProperty("rateRecordsPerSecond").GetDouble());
    }

    [Fact]
    public async Task Produce_Text_HasTheFigures()
    {
        using var runner = new CommandRunner { Cluster = new MemoryCluster().With("T") };
        Assert.Equal(0, await runner.RunAsync("bench", "produce", "--topic", "T", "--count", "4"));
        Assert.StartsWith(
            "Produced 4 records of 1.02 kB to T (1 partition, 3 replicas, acks all, 1 producer)",
            runner.Output,
            StringComparison.Ordinal);
        Assert.Contains(
            "p50 2.00 ms, p95 4.00 ms, p99 4.00 ms, p99.9 4.00 ms, max 4.00 ms",
            runner.Output,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Produce_WithCompression_SendsTextThatCompresses()
    {
        using var runner = new CommandRunner { Cluster = new MemoryCluster().With("T") };
        Assert.Equal(0, await runner.RunAsync(
            "bench", "produce", "--topic", "T", "--count", "200", "--compression", "brotli"));
        Assert.Contains("(1 partition, 3 replicas, acks all, brotli, 1 producer)", runner.Output, StringComparison.Ordinal);
        byte[] values = [.. runner.Cluster.Topic("T")[0].SelectMany(record => record.Value!.Value.ToArray())];
        var compressed = new byte[values.Length];
        Assert.True(BrotliEncoder.TryCompress(values, compressed, out var written, quality: 4, window: 22));
        Assert.InRange((double)values.Length / written, 2, 6);
    }

    [Fact]
    public async Task Produce_Failure_ExitsWithOne()
    {
        var error = new ClusterLogException(ErrorCode.StorageFailed, "The disk failed.");
        using var runner =
            new CommandRunner { Cluster = new MemoryCluster { Fail = number => number == 5 ? error : null }.With("T") };
        Assert.Equal(ExitCode.Failed, await runner.RunAsync("bench", "produce", "--topic", "T", "--count", "1000000"));
        Assert.Contains(
            "error: StorageFailed: 1 record failed. The disk failed.", runner.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Consume_Topic_CountsAllOfIt()
    {
        using var produce = new CommandRunner();
        await produce.RunAsync(
            "bench", "produce", "--topic", "T", "--partitions", "2", "--count", "300", "--record-size", "10");
        using var runner = new CommandRunner { Cluster = produce.Cluster };
        Assert.Equal(0, await runner.RunAsync("bench", "consume", "--topic", "T", "-o", "json"));
        using var json = JsonDocument.Parse(runner.Output);
        Assert.Equal(300, json.RootElement.GetProperty("records").GetInt64());
        Assert.Equal(3_000, json.RootElement.GetProperty("bytes").GetInt64());
        Assert.Equal(10, json.RootElement.GetProperty("averageRecordBytes").GetDouble());
        Assert.Equal(
            [
                "topic", "partitions", "replicas", "connections", "records", "bytes", "seconds", "recordsPerSecond", "mbPerSecond",
                "firstRecordMs", "averageRecordBytes", "ageMs", "throughputOverTime", "setup",
            ],
            json.RootElement.EnumerateObject().Select(field => field.Name));
        using var some = new CommandRunner { Cluster = produce.Cluster };
        Assert.Equal(0, await some.RunAsync("bench", "consume", "--topic", "T", "--count", "7"));
        Assert.StartsWith("Consumed 7 records (70 B) of T", some.Output, StringComparison.Ordinal);
        Assert.False(produce.Cluster.ConsumeOptions!.UntilEnd);
    }

    [Fact]
    public async Task Consume_WithAWarmUp_CountsEachRecordOnce()
    {
        using var produce = new CommandRunner();
        await produce.RunAsync("bench", "produce", "--topic", "T", "--partitions", "2", "--count", "30");
        using var runner = new CommandRunner { Cluster = produce.Cluster };
        Assert.Equal(0, await runner.RunAsync("bench", "consume", "--topic", "T", "--warm-up", "50ms"));
        Assert.StartsWith("Consumed 30 records", runner.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Consume_SeveralConnections_ShareThePartitions()
    {
        using var produce = new CommandRunner();
        await produce.RunAsync("bench", "produce", "--topic", "T", "--partitions", "3", "--count", "30");
        using var runner = new CommandRunner { Cluster = produce.Cluster };
        Assert.Equal(0, await runner.RunAsync("bench", "consume", "--topic", "T", "--connections", "5", "-o", "json"));
        using var json = JsonDocument.Parse(runner.Output);
        Assert.Equal(30, json.RootElement.GetProperty("records").GetInt64());
        Assert.Equal(3, json.RootElement.GetProperty("connections").GetInt32());
    }

    [Fact]
    public async Task Produce_RateAndDuration_IsThatManyRecordsWhateverTheWarmUp()
    {
        using var runner = new CommandRunner { Cluster = new MemoryCluster().With("T") };
        Assert.Equal(0, await runner.RunAsync(
            "bench", "produce", "--topic", "T", "--rate", "1000", "--duration", "50ms", "--warm-up", "20ms",
            "--connections", "2", "-o", "json"));
        using var json = JsonDocument.Parse(runner.Output);
        Assert.Equal(50, json.RootElement.GetProperty("records").GetInt64());
        Assert.Equal(70, runner.Cluster.Sent);
        Assert.Equal(0, json.RootElement.GetProperty("batches").GetInt64());
    }

    [Fact]
    public async Task Produce_DurationAlone_EndsByTime()
    {
        using var runner = new CommandRunner { Cluster = new MemoryCluster().With("T") };
        Assert.Equal(0, await runner.RunAsync("bench", "produce", "--topic", "T", "--duration", "20ms", "--record-size", "0"));
        Assert.True(runner.Cluster.Sent > 0);
    }

    [Fact]
    public async Task Latency_RecordsOfOthersInTheTopic_DoNotCount()
    {
        using var runner = new CommandRunner { Cluster = new MemoryCluster().With("T", 2) };
        runner.Cluster.Append(new ProducerRecord("T", new byte[100]), static _ => { });
        Assert.Equal(0, await runner.RunAsync(
            "bench", "latency", "--topic", "T", "--count", "40", "--rate", "10000", "--warm-up", "1ms", "-o", "json"));
        using var json = JsonDocument.Parse(runner.Output);
        Assert.Equal(51, runner.Cluster.Sent);
        Assert.Equal(40, json.RootElement.GetProperty("records").GetInt64());
        Assert.Equal(40, json.RootElement.GetProperty("consumed").GetInt64());
        Assert.Equal(0, json.RootElement.GetProperty("lingerMs").GetDouble());
        Assert.True(json.RootElement.GetProperty("endToEndMs").GetProperty("p50").GetDouble() > 0);
    }

    [Fact]
    public async Task Latency_Text_HasBothLatencies()
    {
        using var runner = new CommandRunner { Cluster = new MemoryCluster().With("T") };
        Assert.Equal(0, await runner.RunAsync("bench", "latency", "--topic", "T", "--count", "3"));
        Assert.StartsWith(
            "1,000 records/s of 1.02 kB through T (1 partition, 3 replicas, 1 producer) for ",
            runner.Output,
            StringComparison.Ordinal);
        Assert.Contains("  to ack      p50 ", runner.Output, StringComparison.Ordinal);
        Assert.Contains("  to consumer p50 ", runner.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Group_Topic_IsReadWholeAndTheGroupIsGone()
    {
        using var produce = new CommandRunner();
        await produce.RunAsync("bench", "produce", "--topic", "T", "--partitions", "4", "--count", "1000");
        using var runner = new CommandRunner { Cluster = produce.Cluster };
        Assert.Equal(0, await runner.RunAsync("bench", "group", "--topic", "T", "--members", "1", "-o", "json"));
        using var json = JsonDocument.Parse(runner.Output);
        Assert.Equal(1_000, json.RootElement.GetProperty("records").GetInt64());
        Assert.Equal(0, json.RootElement.GetProperty("repeated").GetInt64());
        Assert.Equal(1_000, json.RootElement.GetProperty("recordsByMember")[0].GetInt64());
        Assert.Empty(runner.Cluster.Groups);
    }

    [Theory]
    [InlineData("bench produce --topic T --count 2000 --rate 20000", 2)]
    [InlineData("bench latency --topic T --count 2000 --rate 20000", 3)]
    [InlineData("bench consume --topic T", 2)]
    [InlineData("bench group --topic T --members 1", 2)]
    public async Task Svg_AnyBenchmark_IsAPictureOfBothCharts(string line, int lines)
    {
        var path = Path.Combine(Path.GetTempPath(), $"{Guid.NewGuid()}.svg");
        try
        {
            using var runner = new CommandRunner { Cluster = new MemoryCluster().With("T") };
            Assert.Equal(0, await runner.RunAsync([.. line.Split(' '), "--svg", path]));
            var svg = XDocument.Load(path).Root!;
            Assert.Equal("svg", svg.Name.LocalName);
            Assert.Equal(lines, svg.Elements().Count(static one => one.Name.LocalName == "polyline"));
            Assert.Contains(svg.Elements(), static one => one.Value == "Latency by percentile");
        }
        finally
        {
            File.Delete(path);
        }
    }
}
