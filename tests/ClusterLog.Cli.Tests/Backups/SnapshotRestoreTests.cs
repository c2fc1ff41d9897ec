using ClusterLog.Backup;
using ClusterLog.Client;
using ClusterLog.Protocol;
using Settings = System.Collections.Generic.Dictionary<string, string>;

namespace ClusterLog.Cli.Tests.Backups;

[Trait("Category", "Sweep")]
public sealed class SnapshotRestoreTests : BackupTestBase
{
    private Admin Admin => Client.Admin;

    [Fact]
    public async Task SnapshotAndRetiredTopic_ThroughABackup_KeepTheirRecords()
    {
        await CreateQueueAsync("abcd");
        await AckAsync(offsets: [1]);
        var taken = await Admin.Snapshots.CreateAsync("saved", "q", null, Token);
        await Admin.Snapshots.SeekAsync("q", "saved", Token);
        await AckAsync(offsets: [0, 2]);

        // The second backup finds the first one's topic under another name, and another topic under its name.
        await BackupAsync("create");
        await Admin.RetireTopicAsync("one", Token);
        await Admin.CreateTopicAsync("one", 1, cancellationToken: Token);
        await ProduceAsync(Record("x", "one"));
        await BackupAsync("create");
        await ReplaceClusterAsync();
        await BackupAsync("restore");

        var restored = Assert.Single(await Admin.Snapshots.ListAsync(Token));
        Assert.Equal(taken.ExpiresAt.ToUnixTimeMilliseconds(), restored.ExpiresAt.ToUnixTimeMilliseconds());
        Assert.Equal("0x", await ReadAsync("one"));
        Assert.Equal("3d", await AckAsync(offsets: [3]));
        await Admin.Snapshots.SeekAsync("q", "saved", Token);
        Assert.Equal("0a 2c 3d", await AckAsync(offsets: [0, 2, 3]));
        var refused = await Assert.ThrowsAsync<ClusterLogException>(() => ProduceAsync(Record("y", restored.Topic)));
        Assert.Equal(ErrorCode.UnknownTopic, refused.Code);

        await Admin.DeleteSubscriptionAsync("q", Token);
        Assert.Contains(restored.Topic, await ListTopicsAsync());
        await Admin.Snapshots.DeleteAsync("saved", Token);
        Assert.DoesNotContain(restored.Topic, await ListTopicsAsync());
    }

    [Fact]
    public async Task Restore_OfARetiredTopicWhoseOnlySnapshotHasExpired_Finishes()
    {
        await CreateQueueAsync("a");
        await Admin.Snapshots.CreateAsync("saved", "q", null, Token);
        await Admin.RetireTopicAsync("one", Token);
        await Admin.DeleteSubscriptionAsync("q", Token);
        await BackupAsync("create");
        await ReplaceClusterAsync();
        using var repository = Intercept(_ => ExpireDuringRestoreAsync());
        var manifest = (await repository.FindAsync(null, Token)).ReadManifest(null);

        await new BackupRestorer(Client.Access, repository, new(1, Assert.Fail)).RestoreAsync(manifest, null, 0, Token);

        Assert.Contains("control", await ListTopicsAsync());
        await UntilAsync(async () => await Admin.Snapshots.ListAsync(Token) is []);
    }

    // Snapshots are deleted in the order of their expiry, so the later one shows that the first has had its turn.
    private async Task ExpireDuringRestoreAsync()
    {
        if (await Admin.Snapshots.ListAsync(Token) is [] || (await ListTopicsAsync()).Contains("control"))
        {
            return;
        }

        await Admin.AlterSubscriptionAsync("saved._snapshot", ExpiringAt("1"), Token);
        await Admin.CreateTopicAsync("control", 1, cancellationToken: Token);
        await Admin.CreateSubscriptionAsync("control", "control", cancellationToken: Token);
        await Admin.Snapshots.CreateAsync("later", "control", null, Token);
        await Admin.AlterSubscriptionAsync("later._snapshot", ExpiringAt("2"), Token);
        await UntilAsync(async () => (await Admin.Snapshots.ListAsync(Token)).All(static one => one.Name != "later"));

        static Settings ExpiringAt(string unixMs) => new() { [SubscriptionSetting.SnapshotExpiry] = unixMs };
    }

    private async Task CreateQueueAsync(string values)
    {
        await Admin.CreateTopicAsync("one", 1, cancellationToken: Token);
        await Admin.CreateSubscriptionAsync("q", "one", cancellationToken: Token);
        await ProduceAsync([.. values.Select(static value => Record($"{value}", "one"))]);
    }

    /// <summary>Receives every ready record, and acknowledges some. Returns all that it has received.</summary>
    private async Task<string> AckAsync(long[] offsets)
    {
        await using var worker = Client.OpenWorker("q");
        List<LeasedRecord> received = [];
        while (offsets.Except(received.Select(static one => one.Record.Offset.Value)).Any())
        {
            received.AddRange(await worker.ReceiveAsync(10, cancellationToken: Token));
        }

        await worker.AckAsync(received.FindAll(one => offsets.Contains(one.Record.Offset.Value)), Token);
        return string.Join(' ', received.Select(static one => Text(one.Record)).Order(StringComparer.Ordinal));
    }

    private async Task<string[]> ListTopicsAsync() =>
        [.. (await Admin.ListTopicsAsync(Token)).Select(static one => one.Name)];

    private async Task UntilAsync(Func<Task<bool>> condition)
    {
        while (!await condition())
        {
            await Task.Delay(20, Token);
        }
    }
}
