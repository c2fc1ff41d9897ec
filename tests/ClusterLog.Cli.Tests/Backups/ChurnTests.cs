using ClusterLog.Backup;

namespace ClusterLog.Cli.Tests.Backups;

public sealed class ChurnTests : BackupTestBase
{
    [Fact]
    public async Task Create_WhileEveryStepFindsNewTopics_FinishesAndSkipsNoWork()
    {
        // Before each read of the metadata, a worker moves the record to a new queue and acks it in the old one.
        var stage = 0;
        await Client.Admin.Queues.CreateAsync("q0", cancellationToken: Token);
        await ProduceAsync(Record("job", "q0"));
        var warnings = await CreateAsync(async () =>
        {
            await using var worker = Client.OpenWorker($"q{stage++}");
            var leased = await worker.ReceiveAsync(1, cancellationToken: Token);
            await Client.Admin.Queues.CreateAsync($"q{stage}", cancellationToken: Token);
            await ProduceAsync(Record("job", $"q{stage}"));
            await worker.AckAsync(leased, Token);
        });

        await ReplaceClusterAsync();
        await BackupAsync("restore");

        var queues = (await Client.Admin.ListTopicsAsync(Token)).Count(static topic => topic.Name[0] == 'q');
        await using var last = Client.OpenWorker($"q{queues - 1}");
        Assert.Equal("0job", Text(Assert.Single(await last.ReceiveAsync(1, cancellationToken: Token)).Record));
        Assert.Empty(warnings);
    }

    [Fact]
    public async Task Restore_OfAGrownTopic_KeepsItsNewPartitionWaiting()
    {
        await ProduceAsync(Record("a"));
        await Client.Admin.GrowTopicAsync("t", 2, cancellationToken: Token);
        await CreateAsync(() => Task.CompletedTask);

        await ReplaceClusterAsync();
        await BackupAsync("restore");

        await using var consumer = Client.JoinGroup(new() { Group = "late", Topics = ["t"] });
        await using var records = consumer.ConsumeAsync(Token).GetAsyncEnumerator(Token);
        Assert.True(await records.MoveNextAsync());
        var group = await Client.Admin.DescribeGroupAsync("late", Token);
        Assert.Equal([null, new(0, new(1))], group.Partitions.Select(static one => one.Wait));
    }

    [Theory]
    [InlineData("compact", 2)]
    [InlineData("delete", 1)]
    public async Task Create_AfterAGrowth_CopiesACompactedParentAgain(string cleanup, int segments)
    {
        await Client.Admin.AlterTopicAsync("t", new Dictionary<string, string> { ["cleanup"] = cleanup }, Token);
        await ProduceAsync(Record("a") with { Key = "k"u8.ToArray() });
        await BackupAsync("create");
        await Client.Admin.GrowTopicAsync("t", 2, cancellationToken: Token);

        await BackupAsync("create");

        Assert.Equal(segments, Files("*.segment").Length);
    }

    [Fact]
    public async Task Create_WhileTopicsGrowAndAreRecreated_FinishesWithoutTheDeletedOne()
    {
        var reads = 0;
        await ProduceAsync(Record("a"));
        await Client.Admin.CreateTopicAsync("again", cancellationToken: Token);
        var warnings = await CreateAsync(async () =>
        {
            await Client.Admin.ResizeTopicAsync("t", ++reads + 1, cancellationToken: Token);
            await Client.Admin.DeleteTopicAsync("again", Token);
            await Client.Admin.CreateTopicAsync("again", cancellationToken: Token);
            await ProduceAsync(Record("b", "again"));
        });

        await ReplaceClusterAsync();
        await BackupAsync("restore");

        Assert.Equal("0a", await ReadAsync());
        Assert.Equal("t", Assert.Single(await Client.Admin.ListTopicsAsync(Token)).Name);
        Assert.Contains("'again' was deleted", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Create_WhileNewTopicsAreTrimmedAtOnce_FinishesAndNamesTheLast()
    {
        var reads = 0;
        var warnings = await CreateAsync(async () =>
        {
            await Client.Admin.CreateTopicAsync($"n{++reads}", cancellationToken: Token);
            await ProduceAsync(Record("a", $"n{reads}"));
            await Client.Admin.PurgeTopicAsync($"n{reads}", cancellationToken: Token);
        });

        Assert.Contains("was created and trimmed", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Create_LeavesOutTemporaryQueues_UnlessTheirTopicOutlivesThem()
    {
        await using var replies = await Client.Admin.Queues.CreateTemporaryAsync("replies", cancellationToken: Token);
        await using var shared = await Client.Admin.Queues.CreateTemporaryAsync("shared", cancellationToken: Token);
        await Client.Admin.CreateSubscriptionAsync("archive", "shared", cancellationToken: Token);

        await BackupAsync("create");

        using var repository = Intercept(static _ => Task.CompletedTask);
        var manifest = (await repository.FindAsync(null, Token)).ReadManifest(null);
        Assert.Equal(["shared"], manifest.TopicNames().Intersect(["replies", "shared"]));
    }

    private async Task<List<string>> CreateAsync(Func<Task> beforeEachRead)
    {
        List<string> warnings = [];
        using var repository = Intercept(static _ => Task.CompletedTask);
        var writer = new BackupWriter(Client.Access, repository, new(1, warnings.Add))
        {
            ReadCluster = async token =>
            {
                await beforeEachRead();
                return await BackupWriter.ReadFrom(Client.Access, omitsSecrets: true)(token);
            },
        };
        await writer.CreateAsync(isFull: false, Token);
        return warnings;
    }
}
