using System.Text.Json;
using ClusterLog.Backup;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Backups;

[Trait("Category", "Sweep")]
public sealed class RestoreTests : BackupTestBase
{
    [Theory]
    [InlineData("t")]
    [InlineData("t.#")]
    public async Task Restore_IntoANewCluster_KeepsQueuesGroupsAndAccounts(string subscribed)
    {
        await Client.Admin.Security.CreateUserAsync("ann", password: null, ["ops"], Token);
        await Client.Admin.CreateSubscriptionAsync("q", subscribed, cancellationToken: Token);
        await ProduceAsync(Record("trimmed"));
        await Client.Admin.PurgeTopicAsync("t", cancellationToken: Token);
        await ProduceAsync(Record("leased"), Record("acked"), Record("dead"), Record("delayed") with { DeliverAfter = TimeSpan.FromHours(1), MessageId = "id" });
        await Client.Admin.ResetGroupAsync("g", new() { Topic = "t", Create = true, To = StartPosition.Latest }, Token);
        await using (var worker = Client.OpenWorker("q"))
        {
            Assert.Single(await worker.ReceiveAsync(1, cancellationToken: Token));
            await worker.AckAsync(await worker.ReceiveAsync(1, cancellationToken: Token), Token);
            await worker.RejectAsync(await worker.ReceiveAsync(1, cancellationToken: Token), "bad", Token);
            await BackupAsync("create");
        }

        await AssertFailsAsync("needs a cluster without topics", "restore");
        await ReplaceClusterAsync();
        await BackupAsync("restore");
        await AssertFailsAsync("already finished", "restore");
        await Cluster.StopBrokerAsync();
        await Cluster.StartBrokerAsync(cancellationToken: Token);

        await ProduceAsync(Record("duplicate") with { MessageId = "id" }, Record("new"));
        Assert.Equal("1leased 2acked 3dead 4delayed 5new", await ReadAsync());
        Assert.Equal(new Offset(5), Assert.Single((await Client.Admin.DescribeGroupAsync("g", Token)).Partitions).CommittedOffset);
        Assert.Equal(["ops"], Assert.Single(await Client.Admin.Security.ListUsersAsync(Token)).Roles);
        await using var next = Client.OpenWorker("q");
        Assert.Equal([("1leased", 2, 0), ("5new", 1, 0)], [await TakeAsync(), await TakeAsync()]);
        Assert.Equal("0dead", Text(await Client.ConsumeAsync(new() { Topic = "q.dead" }, Token).FirstAsync(Token)));
        await Client.Admin.RedriveAsync("q", cancellationToken: Token);
        Assert.Equal("3dead", (await TakeAsync()).Text);

        async Task<(string Text, int, int)> TakeAsync()
        {
            var lease = Assert.Single(await next.ReceiveAsync(1, cancellationToken: Token));
            return (Text(lease.Record), lease.Deliveries, lease.Failures);
        }
    }

    [Fact]
    public async Task Restore_TopicThatWasCompacted_KeepsItsSettingsAndRecords()
    {
        Dictionary<string, string> settings = new()
        {
            ["cleanup"] = "compact",
            ["compaction.lag.min"] = "1h",
            ["compaction.lag.max"] = "2h",
            ["compaction.dirty.ratio"] = "0.25",
            ["segment.time"] = "1m",
            ["retention.bytes"] = "0",
            ["compression.type"] = "lz4",
        };
        await Client.Admin.AlterTopicAsync("t", settings, Token);
        await ProduceAsync(Record("a") with { Key = new byte[1] }, Record("b") with { Key = new byte[1] });
        await Client.Admin.AlterTopicAsync("t", new Dictionary<string, string> { ["cleanup"] = "none" }, Token);
        var expected = (await Client.Admin.DescribeTopicAsync("t", Token)).Config;
        await BackupAsync("create");
        await ReplaceClusterAsync();
        await BackupAsync("restore");

        Assert.Contains(new("compaction.lag.min", "1h"), expected);
        Assert.Equal(expected, (await Client.Admin.DescribeTopicAsync("t", Token)).Config);
        Assert.Equal("0a 1b", await ReadAsync());
    }

    [Fact]
    public async Task Restore_Interrupted_KeepsTheTopicClosedUntilItIsResumed()
    {
        var large = new string('x', 700_000);
        await ProduceAsync(Record(large), Record(large));
        await BackupAsync("create");
        await ProduceAsync(Record("c"));
        await BackupAsync("create");
        var expected = await ReadAsync();
        await ReplaceClusterAsync();
        using var repository = Intercept(async key =>
        {
            if (key.Contains("/2-", StringComparison.Ordinal) && (await Client.Admin.ListTopicsAsync(Token)).Count > 0)
            {
                throw new IOException("Down.");
            }
        });
        var manifest = (await repository.FindAsync(null, Token)).ReadManifest(null);
        await Assert.ThrowsAsync<IOException>(() => new BackupRestorer(Client.Access, repository, new(1, Assert.Fail)).RestoreAsync(manifest, null, 0, Token));
        await Cluster.StopBrokerAsync();
        await Cluster.StartBrokerAsync(cancellationToken: Token);

        Assert.Equal(ErrorCode.TopicRestoring, (await Assert.ThrowsAsync<ClusterLogException>(() => ReadAsync())).Code);
        Assert.Equal(ErrorCode.TopicRestoring, (await Assert.ThrowsAsync<ClusterLogException>(() => ProduceAsync(Record("early")))).Code);
        Assert.Contains(new("restoring", "true"), (await Client.Admin.DescribeTopicAsync("t", Token)).Config);
        await BackupAsync("restore");
        Assert.Equal(expected, await ReadAsync());
    }

    [Fact]
    public async Task Restore_EmptyPartitionAtAHighOffset_ContinuesThere()
    {
        const long Start = 5_000_000_000;
        await BackupAsync("create");
        using var repository = Intercept(static _ => Task.CompletedTask);
        var manifest = (await repository.FindAsync(null, Token)).ReadManifest(null);

        // The state begins [27, startOffset, ...] in MessagePack.
        var empty = manifest.Partitions[0];
        byte[] state = [.. empty.State[..2], 0xCF, .. Convert.FromHexString($"{Start:X16}"), .. empty.State[3..]];
        manifest = manifest with { Partitions = [empty with { Start = Start, End = Start, State = state }] };
        await new BackupRestorer(Client.Access, repository, new(1, Assert.Fail)).RestoreAsync(manifest, "high", 0, Token);
        await ProduceAsync(Record("a", "high"));
        await BackupAsync("create");
        await BackupAsync("restore", "--topic", "high", "--as", "copy");
        await Cluster.StopBrokerAsync();
        await Cluster.StartBrokerAsync(cancellationToken: Token);
        Assert.Equal($"{Start}a", await ReadAsync("copy"));
    }

    [Fact]
    public async Task Restore_OneTopic_NamesWhatItLeftOut()
    {
        const string Omission = "Subscription 'q' exists and is not restored.";
        await Client.Admin.CreateSubscriptionAsync("q", "t", cancellationToken: Token);
        await BackupAsync("create");

        var (output, error) = await RunAsync(0, "restore", "--topic", "t", "--as", "u", "--keep-ages");

        var named = JsonElement.Parse(output).GetProperty("notRestored").EnumerateArray();
        Assert.Contains(Omission, named.Select(static one => one.GetString()));
        Assert.Contains(Omission, error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Restore_BadArguments_AreExplained()
    {
        await AssertFailsAsync("There is no backup in", "restore");
        await BackupAsync("create");
        await AssertFailsAsync("There is no backup '../x'", "restore", "--id", "../x");
        await AssertFailsAsync("has no topic 'other'", "restore", "--topic", "other");
        await AssertFailsAsync("restore it under another name with --as", "restore", "--topic", "t");
        await AssertFailsAsync("cannot have 2 replicas", "restore", "--topic", "t", "--as", "u", "--replicas", "2");
        await AssertFailsAsync("InvalidTopicName", "restore", "--topic", "t", "--as", "__clusterlog.u");
        await RunAsync(2, "restore", "--as", "u");
        await RunAsync(2, "restore", "--topic", "t", "--as", new('a', 300));
    }
}
