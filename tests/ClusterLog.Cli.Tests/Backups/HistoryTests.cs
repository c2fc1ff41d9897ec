using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Cli.Tests.Backups;

public sealed class HistoryTests : BackupTestBase
{
    [Fact]
    public async Task Create_IsRecordedInTheCluster_AndNotRestored()
    {
        await ProduceAsync(Record("a"));

        var created = await BackupAsync("create");

        var run = Assert.Single(await ReadHistoryAsync());
        Assert.Equal((created.GetProperty("id").GetString(), Folder, null), (run.BackupId, run.Location, run.Error));
        Assert.Equal(created.GetProperty("sizeBytes").GetInt64(), run.SizeBytes);

        // Only the second backup is sure to hold the entry.
        await BackupAsync("create");
        await ReplaceClusterAsync();
        await BackupAsync("restore");
        Assert.Empty(await ReadHistoryAsync());
    }

    private async Task<List<RecordedBackup>> ReadHistoryAsync() =>
        BackupHistory.Decode((await Client.Admin.Catalog.ListAsync(BackupHistory.Kind, Token)).SingleOrDefault());
}
