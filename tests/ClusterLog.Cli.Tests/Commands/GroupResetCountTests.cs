using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
using ClusterLog.Cli.Tests.Backups;
using ClusterLog.Client;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class GroupResetCountTests : BackupTestBase
{
    [Fact]
    public async Task Preview_OverMarkersAndAbortedRecords_CountsOnlyCommittedRecords()
    {
        await using var producer = Client.CreateTransactionalProducer("app");
        foreach (var commits in new[] { true, false, true })
        {
            await using var transaction = await producer.BeginTransactionAsync(Token);
            await transaction.ProduceAsync(Record("value"), Token);
            await (commits ? transaction.CommitAsync(Token) : transaction.AbortAsync(Token));
        }

        // The second committed record is readable once the last marker, at offset 5, is written.
        Assert.Equal(2, await Client.ConsumeAsync(new() { Topic = "t" }, Token).Take(2).CountAsync(Token));

        (int From, int To, string Shown)[] cases =
            [(0, 6, "+6 (2 records)"), (5, 0, "-5 (2 records)"), (1, 4, "+3 (0 records)"), (4, 5, "+1")];
        foreach (var (from, to, shown) in cases)
        {
            await ResetAsync(from, dryRun: false);
            var text = ConsumerGroupText.Changes("group", await ResetAsync(to, dryRun: true), Palette.Plain);
            Assert.Contains($" {shown}\n", text, StringComparison.Ordinal);
        }
    }

    private Task<GroupOffsetChanges> ResetAsync(long offset, bool dryRun) => Client.Admin.ResetGroupAsync(
        "group", new() { Topic = "t", To = StartPosition.AtOffset(offset), Create = true, DryRun = dryRun }, Token);
}
