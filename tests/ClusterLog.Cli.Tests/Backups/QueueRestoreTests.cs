using System.Text;
using System.Text.Json;
using ClusterLog.Cli.Terminal;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Cli.Tests.Backups;

public sealed class QueueRestoreTests : BackupTestBase
{
    [Fact]
    public async Task Restore_OfAQueue_KeepsItsCatalogEntriesExpiryTimesAndTopicOwnership()
    {
        await CliAsync("queue create jobs --config ttl=1h");
        await CliAsync("produce jobs --expire-after 1h", "a\nb\n");
        await CliAsync($"produce jobs --format json --spool {Path.Combine(Folder, "spool")}", """{"value": "c", "expireAt": "2001-01-01T00:00:00Z"}""");
        Directory.Delete(Path.Combine(Folder, "spool"), recursive: true);
        var binding = new CatalogEntry(new("binding", AclResourceType.Topic, "exchange", "jobs"), "#"u8.ToArray()) { OwnerSubscription = "jobs" };
        await Client.Admin.Catalog.ChangeAsync([CatalogChange.Put(binding)], Token);
        await BackupAsync("create");
        await ReplaceClusterAsync();

        await BackupAsync("restore");
        await Cluster.StopBrokerAsync();
        await Cluster.StartBrokerAsync(cancellationToken: Token);

        Assert.Equal("#", (await CliAsync("catalog --kind binding")).GetProperty("entries")[0].GetProperty("value").GetString());
        Assert.Equal(2, (await CliAsync("queue count jobs")).GetProperty("ready").GetInt64());
        Assert.Equal(2, (await CliAsync("queue purge jobs --yes")).GetProperty("purged").GetInt64());
        await CliAsync("queue delete jobs --yes");
        Assert.DoesNotContain(await Client.Admin.ListTopicsAsync(Token), static topic => topic.Name == "jobs");
        Assert.Empty(await Client.Admin.Catalog.ListAsync(cancellationToken: Token));
    }

    [Fact]
    public async Task Restore_AsAGivenName_RecordsItAndKeepsARedisStreamOne()
    {
        await Client.Admin.CreateTopicAsync(QueueName.Resolve("o:eu"), 1, cancellationToken: Token);
        await Client.Admin.CreateTopicAsync("plain", 1, cancellationToken: Token);
        await Client.Admin.Catalog.ChangeAsync([CatalogChange.Put(QueueNameEntry.ForStream("o:eu"))], Token);
        await BackupAsync("create");

        await BackupAsync("restore", "--topic", "o:eu", "--as", "o:old");
        await BackupAsync("restore", "--topic", "o:eu", "--as", "older");
        await BackupAsync("restore", "--topic", "plain", "--as", "p:old");

        var streams = await Client.Admin.Catalog.ListAsync(QueueNameEntry.StreamKind, Token);
        Assert.Equal(["o:eu", "o:old", "older"], streams.Select(static entry => QueueNameEntry.Read(entry)?.Name));
        Assert.Equal(new("p:old"), (await Client.Admin.Queues.ListNamesAsync(Token))[QueueName.Resolve("p:old")]);
    }

    [Fact]
    public async Task Restore_OfOneStream_KeepsItsDefinitionsAndTheNamesOfItsGroups()
    {
        var (topic, group) = (QueueName.Resolve("o:eu"), new QueueName("billing", "o:eu"));
        await Client.Admin.CreateTopicAsync(topic, 1, cancellationToken: Token);
        await Client.Admin.CreateSubscriptionAsync(group.ToStoredName(), topic, cancellationToken: Token);
        CatalogEntry labels = new(new("pubsub.topic", AclResourceType.Topic, topic), default) { OwnerTopic = topic };
        CatalogEntry[] entries = [QueueNameEntry.ForStream("o:eu"), .. QueueNameEntry.For(group), labels];
        entries = [.. entries, new Expiry(AtMs: 4_000_000_000_000, SlackMs: 0).ToEntry(topic)];
        await Client.Admin.Catalog.ChangeAsync([.. entries.Select(static one => CatalogChange.Put(one))], Token);
        await BackupAsync("create");
        await Client.Admin.DeleteTopicAsync(topic, Token);

        await BackupAsync("restore", "--topic", "o:eu");

        Assert.Equal(
            [BackupHistory.Kind, "pubsub.topic", QueueNameEntry.Kind, QueueNameEntry.StreamKind],
            (await Client.Admin.Catalog.ListAsync(cancellationToken: Token)).Select(static one => one.Key.Kind));
    }

    [Fact]
    public async Task Restore_OfStreams_PostponesPassedExpiryTimes_AndRecordsWhereTheirCopiesEnd()
    {
        await CliAsync("topic create passed --partitions 1");
        await CliAsync("topic create unused --partitions 1");
        await CliAsync("produce passed", "a\nb\n");
        Expiry passed = new(AtMs: 1, SlackMs: 0), later = new(AtMs: 4_000_000_000_000, SlackMs: 0);
        CatalogEntry[] entries = [passed.ToEntry("passed"), later.ToEntry("unused")];
        await Client.Admin.Catalog.ChangeAsync([.. entries.Select(static one => CatalogChange.Put(one))], Token);
        await BackupAsync("create");
        await ReplaceClusterAsync();
        var startedMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

        await BackupAsync("restore");
        await CliAsync("produce passed", "c\n");
        await CliAsync("produce unused", "d\n");

        var restored = await Client.Admin.Catalog.ListAsync(ExpiryEntry.Kind, Token);
        Assert.InRange(Expiry.Of(restored[0])!.Value.AtMs - startedMs, 3_500_000, 4_200_000);
        Assert.Equal(later, Expiry.Of(restored[1]));
        Assert.Equal(2, (await Client.GetLog("passed").DescribeAsync(Token)).PromotionOffset);
        Assert.Equal(0, (await Client.GetLog("unused").DescribeAsync(Token)).PromotionOffset);

        // Only the latest copy counts.
        await BackupAsync("create");
        await BackupAsync("restore", "--topic", "passed", "--as", "again");
        Assert.Equal(3, (await Client.GetLog("again").DescribeAsync(Token)).PromotionOffset);
    }

    [Fact]
    public async Task Restore_OfOneQueue_BringsItsDefinitionOnlyUnderItsOwnName()
    {
        await CliAsync("queue create jobs");
        string[] kinds = ["app.note", "amqp.queue", "sqs.queue"];
        var entries = kinds.Select(static kind =>
            new CatalogEntry(new(kind, AclResourceType.Subscription, "jobs"), default) { OwnerSubscription = "jobs" });
        await Client.Admin.Catalog.ChangeAsync([.. entries.Select(static one => CatalogChange.Put(one))], Token);
        await BackupAsync("create");
        await CliAsync("queue delete jobs --yes");

        var renamed = await RunAsync(0, "restore", "--topic", "jobs", "--as", "copy");
        Assert.Contains("Topic 'copy' is not a queue", renamed.Error, StringComparison.Ordinal);
        var taken = await RunAsync(0, "restore", "--topic", "jobs");
        Assert.Contains("Subscription 'jobs' exists", taken.Error, StringComparison.Ordinal);
        Assert.Equal(
            BackupHistory.Key, Assert.Single(await Client.Admin.Catalog.ListAsync(cancellationToken: Token)).Key);
        await CliAsync("topic delete copy --yes");
        await CliAsync("topic delete jobs --yes");

        var restored = await RunAsync(0, "restore", "--topic", "jobs");
        Assert.Contains("such as bindings", restored.Error, StringComparison.Ordinal);
        Assert.Equal(
            ["amqp.queue", BackupHistory.Kind, "clusterlog.topic-owner", "sqs.queue"],
            (await Client.Admin.Catalog.ListAsync(cancellationToken: Token)).Select(static one => one.Key.Kind));
        await CliAsync("queue delete jobs --yes");
        Assert.DoesNotContain(await Client.Admin.ListTopicsAsync(Token), static topic => topic.Name == "jobs");
    }

    private async Task<JsonElement> CliAsync(string arguments, string input = "")
    {
        using var output = new MemoryStream();
        using var error = new StringWriter();
        var console = new CliConsole { Input = new MemoryStream(Encoding.UTF8.GetBytes(input)), Output = output, Error = error };
        var code = await new CommandLine(new CliHost { Console = console }).RunAsync([.. arguments.Split(' '), "--bootstrap", Cluster.Bootstrap[0], "-o", "json"], Token);
        Assert.True(code == 0, $"Exit code {code}: {error}");
        return JsonElement.Parse(output.ToArray());
    }
}
