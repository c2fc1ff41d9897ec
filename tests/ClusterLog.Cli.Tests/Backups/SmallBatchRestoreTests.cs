namespace ClusterLog.Cli.Tests.Backups;

public sealed class SmallBatchRestoreTests : BackupTestBase
{
    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Restore_MoreBatchesThanARequestMayList_RestoresAll()
    {
        await using var producer = Client.CreateProducer(new() { BatchBytesMax = 1 });
        await Task.WhenAll(Enumerable.Range(0, 10_500).Select(_ => producer.ProduceAsync(Record("x"), Token)));
        await BackupAsync("create");

        await BackupAsync("restore", "--topic", "t", "--as", "copy");

        Assert.Equal(await ReadAsync(), await ReadAsync("copy"));
    }
}
