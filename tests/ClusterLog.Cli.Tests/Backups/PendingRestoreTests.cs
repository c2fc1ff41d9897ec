using System.Text.Json;
using ClusterLog.Cli.Tests.Support;

namespace ClusterLog.Cli.Tests.Backups;

[Trait("Category", "Sweep")]
public sealed class PendingRestoreTests : BackupTestBase
{
    [Fact]
    public async Task PendingRecords_ThroughABackup_StayWithTheirConsumersForTheCommands()
    {
        await Client.Admin.CreateTopicAsync("two", 2, cancellationToken: Token);
        await Client.Admin.CreateSubscriptionAsync("wide", "two", cancellationToken: Token);
        await Client.Admin.CreateTopicAsync("one", 1, cancellationToken: Token);
        await Client.Admin.CreateSubscriptionAsync("q", "one", cancellationToken: Token);
        await ProduceAsync([.. "abcd".Select(static value => Record($"{value}", "one"))]);
        await Client.GetNamedConsumer("q", "a\e[0m").ReceiveAsync(new() { RecordsMax = 3 }, Token);

        await BackupAsync("create");
        await ReplaceClusterAsync();
        await BackupAsync("restore");

        var consumers = await CliAsync("consumers q");
        Assert.Matches(@"^CONSUMER +PENDING +IDLE\na\S+ +3 ", consumers);
        Assert.DoesNotContain('\e', consumers);
        Assert.Matches(@"\none/0 +1 +b +1 ", await CliAsync("claim q 1 9 --consumer b"));
        Assert.Equal("1", OffsetsIn(await CliAsync("pending q --consumer b -o json")));
        Assert.Equal("", OffsetsIn(await CliAsync("claim q --consumer c --min-idle 1h -o json")));
        Assert.Equal("Acknowledged 1 pending record.\n", await CliAsync("ack q 0 3"));
        Assert.Equal("1 2", OffsetsIn(await CliAsync("claim q --consumer c --min-idle 0 -o json")));
        Assert.Equal("Deleted consumer 'c' with 2 pending records.\n", await CliAsync("delete-consumer q c --yes"));
        var rest = await Client.GetNamedConsumer("q", "d").ReceiveAsync(null, Token);
        Assert.Equal("3d", Text(Assert.Single(rest).Record!.Value));

        await CliAsync("claim q --consumer c", exitCode: 2);
        await CliAsync("ack q x", exitCode: 2);
        var (_, error) = await ClusterCli.RunAsync(Cluster, "subscription ack wide 0", exitCode: 1, Token);
        Assert.Contains("--partition", error, StringComparison.Ordinal);
    }

    private static string OffsetsIn(string json)
    {
        var records = JsonElement.Parse(json).GetProperty("records").EnumerateArray();
        return string.Join(' ', records.Select(static one => one.GetProperty("offset")));
    }

    private async Task<string> CliAsync(string line, int exitCode = 0) =>
        (await ClusterCli.RunAsync(Cluster, $"subscription {line}", exitCode, Token)).Output;
}
