using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Backups;

[Trait("Category", "Sweep")]
public sealed class DelayRestoreTests : BackupTestBase
{
    [Fact]
    public async Task Restore_OfCancelledAndRescheduledRecords_KeepsTheChangesForEverySubscription()
    {
        var day = TimeSpan.FromDays(1);
        var overdue = Record("x", "one") with { DeliverAt = DateTimeOffset.UnixEpoch + day };
        await Client.Admin.CreateTopicAsync("one", 1, cancellationToken: Token);
        await Client.Admin.CreateSubscriptionAsync("before", "one", cancellationToken: Token);
        await ProduceAsync(overdue, overdue, Record("earlier", "one") with { DeliverAfter = day });
        await Client.Admin.Delays.CancelAsync(At(0), Token);
        await Client.Admin.Delays.RescheduleAsync(At(1), day, Token);
        await Client.Admin.Delays.RescheduleAsync(At(2), TimeSpan.Zero, Token);

        await BackupAsync("create");
        await ReplaceClusterAsync();
        await BackupAsync("restore");

        await Client.Admin.CreateSubscriptionAsync("after", "one", cancellationToken: Token);
        foreach (var name in new[] { "before", "after" })
        {
            await using var worker = Client.OpenWorker(name);
            var leased = await worker.ReceiveAsync(10, TimeSpan.FromSeconds(30), Token);
            Assert.Equal("2earlier", Text(Assert.Single(leased).Record));
            Assert.Equal(new QueueDepth(0, 1, 0, 1, 0), await Client.Admin.Queues.CountAsync(name, Token));
        }

        Assert.Equal(DelayOutcome.Cancelled, (await Client.Admin.Delays.CancelAsync(At(0), Token)).Outcome);
    }

    private static DelayedRecord At(long offset) => DelayedRecord.At(new("one", 0), new(offset));
}
