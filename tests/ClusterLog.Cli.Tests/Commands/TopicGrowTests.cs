using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Cli.Tests.Backups;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class TopicGrowTests : BackupTestBase
{
    private string _errors = "";

    [Theory]
    [InlineData("grow")]
    [InlineData("apply")]
    public async Task Growth_OfACompactedTopic_KeepsItsKeys(string command)
    {
        await Client.Admin.AlterTopicAsync("t", new Dictionary<string, string> { ["cleanup"] = "compact" }, Token);
        string[] keys = ["a", "b", "c", "d", "e", "f"];
        await ProduceAsync([.. keys.Select(key => Record(key) with { Key = Encoding.UTF8.GetBytes(key) })]);
        var file = Path.Combine(Folder, "topics.yaml");
        await File.WriteAllTextAsync(file, "topics: [{name: t, partitions: 4}]", Token);

        await RunAsync(0, command == "grow" ? ["topic", "grow", "t", "--partitions", "4"] : ["apply", "-f", file]);

        var topic = await Client.Admin.DescribeTopicAsync("t", Token);
        Assert.Equal(4, topic.Partitions.Count);
        Assert.Equal(
            command == "grow" ? "topic" : null, topic.Config.ToDictionary().GetValueOrDefault("compaction.scope"));
        Assert.Equal(command == "grow", _errors.Contains("has compaction.scope=topic", StringComparison.Ordinal));
        foreach (var key in keys)
        {
            Assert.Equal(key + "\n", await RunAsync(0, ["get", "t", key]));
        }

        Assert.Contains("such as 8", await RunAsync(1, ["topic", "grow", "t", "--partitions", "6"]));
    }

    [Fact]
    public async Task Growth_OfAChangelog_NeedsForce()
    {
        const string Name = "shop-counts-changelog";
        await RunAsync(0, ["topic", "create", Name, "--partitions", "1"]);
        var file = Path.Combine(Folder, "topics.yaml");
        await File.WriteAllTextAsync(file, $"topics: [{{name: {Name}, partitions: 2}}]", Token);

        Assert.Contains("Kafka Streams", await RunAsync(1, ["topic", "grow", Name, "--partitions", "2"]));
        Assert.Contains("Kafka Streams", await RunAsync(1, ["apply", "-f", file, "--dry-run"]));
        await RunAsync(0, ["topic", "grow", Name, "--partitions", "2", "--force"]);
        await RunAsync(0, ["apply", "-f", file]);
    }

    [Fact]
    public async Task Get_ByAClientThatKnowsOnlyTheParent_FindsTheRecordInTheChild()
    {
        await Client.Admin.AlterTopicAsync("t", new Dictionary<string, string> { ["cleanup"] = "compact" }, Token);
        var key = "key"u8.ToArray();
        await ProduceAsync(Record("old") with { Key = key });
        await Client.Admin.GrowTopicAsync("t", 4, cancellationToken: Token);
        await ProduceAsync(Record("new") with { Key = key });

        var found = await Client.Access.AskLeaderAsync<GetRequest, GetResponse>(
            new("t", 0), new("t", 0, new(key), 0), Token);

        Assert.Equal((0, KeyHash.PartitionOf(key, 4)), (found.Offset, found.Partition));
    }

    [Fact]
    public async Task Get_InARestoredTopicThatWasPurged_FindsNoReplacedValue()
    {
        Dictionary<string, string> settings = new() { ["cleanup"] = "compact,delete", ["compaction.lag.min"] = "1h" };
        await Client.Admin.AlterTopicAsync("t", settings, Token);
        var key = "key"u8.ToArray();
        await ProduceAsync(Record("old") with { Key = key });
        await Client.Admin.GrowTopicAsync("t", 4, cancellationToken: Token);
        await ProduceAsync(Record("new") with { Key = key });
        await Client.Admin.PurgeTopicAsync("t", cancellationToken: Token);

        await BackupAsync("create");
        await ReplaceClusterAsync();
        await BackupAsync("restore");

        Assert.Equal("", await ReadAsync());
        Assert.Contains(new("compaction.scope", "topic"), (await Client.Admin.DescribeTopicAsync("t", Token)).Config);
        Assert.Null(await Client.GetAsync("t", key, Token));
    }

    [Fact]
    public async Task Consume_OfAGrownCompactedTopic_PrintsEachKeysRecordsInOrder()
    {
        Dictionary<string, string> settings = new() { ["cleanup"] = "compact", ["compaction.lag.min"] = "1h" };
        await Client.Admin.AlterTopicAsync("t", settings, Token);

        // The older records take several fetches.
        await WriteAsync("1", padding: 200_000);
        await Client.Admin.GrowTopicAsync("t", 3, cancellationToken: Token);
        await WriteAsync("2", padding: 200_000);
        await Client.Admin.GrowTopicAsync("t", 6, cancellationToken: Token);
        await WriteAsync("3", padding: 0);

        var lines = (await RunAsync(0, ["consume", "t", "--key-separator", ":"])).TrimEnd().Split('\n');
        var orders = lines.Select(line => line.Split(':')).GroupBy(parts => parts[0], parts => parts[1][0]);
        Assert.Equal(Enumerable.Repeat("123", 30), orders.Select(values => string.Concat(values)));

        Task WriteAsync(string value, int padding) => ProduceAsync([.. Enumerable.Range(0, 30).Select(key =>
            Record(value.PadRight(padding, '.')) with { Key = Encoding.UTF8.GetBytes($"k{key}") })]);
    }

    [Fact]
    public async Task SubscriptionDescribe_OfAGrownTopic_ShowsTheWait()
    {
        await RunAsync(0, ["subscription", "create", "s", "--topic", "t", "--config", "order=key"]);
        await ProduceAsync(Record("unfinished"));
        await Client.Admin.GrowTopicAsync("t", 2, cancellationToken: Token);

        var text = await RunAsync(0, ["subscription", "describe", "s"]);

        Assert.Contains("Partition 1 waits for offset 1 of partition 0, but only with keys unfinished there.", text);
    }

    /// <summary>Returns the output, or the errors of a command that fails.</summary>
    private async Task<string> RunAsync(int exitCode, string[] arguments)
    {
        using var output = new MemoryStream();
        using var error = new StringWriter();
        var console = new CliConsole { Input = Stream.Null, Output = output, Error = error };
        var line = new CommandLine(new CliHost { Console = console });
        var code = await line.RunAsync([.. arguments, "--bootstrap", Cluster.Bootstrap[0]], Token);
        _errors = error.ToString();
        Assert.True(code == exitCode, $"Exit code {code}: {error}");
        return code == 0 ? Encoding.UTF8.GetString(output.ToArray()) : error.ToString();
    }
}
