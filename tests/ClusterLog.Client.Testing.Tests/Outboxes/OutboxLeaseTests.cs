using ClusterLog.Client.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using static ClusterLog.Client.Testing.Tests.Outboxes.Shop;

namespace ClusterLog.Client.Testing.Tests.Outboxes;

[Collection(nameof(OutboxCluster))]
public sealed class OutboxLeaseTests(OutboxCluster fixture) : IAsyncDisposable
{
    private const string Acquired = "Acquired the outbox lease";

    private readonly Shop _shop = new(fixture.Cluster);

    public ValueTask DisposeAsync() => _shop.DisposeAsync();

    [Fact]
    public async Task Relay_StalledUntilAnotherHasSentMore_IsFencedEvenWithoutMessageIds()
    {
        await _shop.CreateTopicAsync(1, ("cleanup", "compact"));
        var (stalled, resume) = (new TaskCompletionSource(), new TaskCompletionSource());
        var faults = new Faults();
        await _shop.StartRelayAsync(faults: faults);
        await _shop.CommitAsync("a1");
        await _shop.WaitForStatusAsync(0);

        // It stalls between the lease's renewal and the send.
        faults.AfterBulk = text => text.Contains("Lease", StringComparison.Ordinal) && stalled.TrySetResult()
            ? resume.Task
            : Task.CompletedTask;
        await _shop.CommitAsync("a2");
        await stalled.Task.WaitAsync(Token);
        await _shop.CommitAsync("a3");
        await _shop.StartRelayAsync(Options with { LeaseDuration = TimeSpan.FromMilliseconds(90) });
        await _shop.WaitForStatusAsync(0);

        // The old relay sends a2, and notices its loss when it next finds work.
        resume.SetResult();
        await UntilAsync(async () =>
        {
            await _shop.CommitAsync("b");
            return _shop.Logs.Warnings.Any(static line => line.StartsWith("Lost the outbox", StringComparison.Ordinal));
        });

        Assert.Equal(["a1", "a2", "a3"], (await _shop.DrainAsync()).Where(static value => value[0] == 'a'));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Lease_AnInstanceWithAClockFarAhead_TakesOverOnlyAfterTheRelease()
    {
        await _shop.CreateTopicAsync();
        var first = await _shop.StartRelayAsync();
        await _shop.WaitForLogAsync(Acquired);
        var polls = 0;
        await _shop.StartAsync(
            static (services, clusterLog) =>
            {
                services.AddSingleton<TimeProvider, NextYear>();
                clusterLog.AddOutbox<ShopContext>(Options);
            },
            new Faults { BeforeReader = _ => Interlocked.Increment(ref polls) });
        await UntilAsync(() => Task.FromResult(Volatile.Read(ref polls) > 3));
        Assert.Single(_shop.Logs.Messages, static line => line.StartsWith(Acquired, StringComparison.Ordinal));

        await first.StopAsync(Token);
        await _shop.CommitAsync("a1");

        Assert.Equal(["a1"], await _shop.DrainAsync());
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Relay_FailsBeforeTheDeleteAndTheTopicGrows_StoresEachRecordOnce()
    {
        await _shop.CreateTopicAsync();
        string[] values = ["a", "b", "c", "d", "e", "f"];
        await _shop.CommitAsync(values);
        var first = await _shop.StartRelayAsync(faults: new Faults
        {
            BeforeBulk = static text => Assert.DoesNotContain("DELETE", text, StringComparison.Ordinal),
        });
        await _shop.WaitForLogAsync("failed and will retry");
        await first.StopAsync(Token);

        await _shop.Client.Admin.ForceResizeTopicAsync(_shop.Topic, 5, cancellationToken: Token);
        await _shop.StartRelayAsync();

        Assert.Equal(values, await _shop.DrainAsync());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(-1)]
    public async Task Lease_EpochRestoredFromABackupOrExhausted_LosesNothing(int back)
    {
        await _shop.CreateTopicAsync(1, ("deduplication.window", "0"));
        await using var context = _shop.Open();
        await _shop.CommitAsync("a1");
        var first = await _shop.StartRelayAsync();
        await _shop.WaitForStatusAsync(0);
        await _shop.CommitAsync("a2");
        await _shop.WaitForStatusAsync(0);
        await first.StopAsync(Token);

        // The takeover uses one epoch. So with 1, the next round has the very epoch under which a2 was sent.
        await (back > 0
            ? context.Database.ExecuteSqlAsync($"UPDATE ClusterLogOutboxLease SET Epoch = Epoch - 1 - {back}", Token)
            : context.Database.ExecuteSqlAsync($"UPDATE ClusterLogOutboxLease SET Epoch = {int.MaxValue - 1}", Token));
        await _shop.CommitAsync("a3");
        await _shop.StartRelayAsync();

        Assert.Equal(["a1", "a2", "a3"], await _shop.DrainAsync());
    }

    [Fact]
    public async Task Relay_StalledWhileTheDatabaseIsRestored_KeepsANewRowWithTheSameId()
    {
        await _shop.CreateTopicAsync(1, ("cleanup", "compact"));
        await using var context = _shop.Open();
        await _shop.CommitAsync("before");
        var (stalled, resume) = (new TaskCompletionSource(), new TaskCompletionSource());
        var isRouted = false;
        await _shop.StartRelayAsync(faults: new Faults
        {
            // It stalls after it has fixed the row's partition and renewed the lease.
            AfterBulk = text =>
            {
                var isRenewal = text.Contains("Lease", StringComparison.Ordinal);
                isRouted |= text.Contains("TopicId", StringComparison.Ordinal);
                return isRenewal && isRouted && stalled.TrySetResult() ? resume.Task : Task.CompletedTask;
            },
        });
        await stalled.Task.WaitAsync(Token);

        await context.Database.ExecuteSqlAsync($"DELETE FROM ClusterLogOutbox; DELETE FROM sqlite_sequence", Token);
        await context.Database.ExecuteSqlAsync($"UPDATE ClusterLogOutboxLease SET Owner = NULL, Epoch = 0", Token);
        await _shop.CommitAsync("after");
        resume.SetResult();

        Assert.Equal(["before", "after"], await _shop.DrainAsync());
    }

    [Fact]
    public async Task Relay_StalledPastItsLeaseWhileTheDatabaseIsRestored_StoresNothingBehindNewerRecords()
    {
        await _shop.CreateTopicAsync(1, ("cleanup", "compact"));
        await using var context = _shop.Open();
        await context.Database.ExecuteSqlAsync($"INSERT INTO ClusterLogOutboxLease (Id, Epoch) VALUES (1, 999)", Token);
        await _shop.CommitAsync("a-old");
        var (stalled, resume) = (new TaskCompletionSource(), new TaskCompletionSource());
        var (time, isRouted) = (new SkippingTime(), false);
        await _shop.StartAsync(
            (services, clusterLog) =>
            {
                services.AddSingleton<TimeProvider>(time);
                clusterLog.AddOutbox<ShopContext>(Options with { LeaseDuration = TimeSpan.FromHours(1) });
            },
            new Faults
            {
                AfterBulk = text =>
                {
                    var isRenewal = text.Contains("Lease", StringComparison.Ordinal);
                    isRouted |= text.Contains("TopicId", StringComparison.Ordinal);
                    return isRenewal && isRouted && stalled.TrySetResult() ? resume.Task : Task.CompletedTask;
                },
            });
        await stalled.Task.WaitAsync(Token);

        await context.Database.ExecuteSqlAsync($"DELETE FROM ClusterLogOutbox", Token);
        await context.Database.ExecuteSqlAsync($"UPDATE ClusterLogOutboxLease SET Owner = NULL, Epoch = 0", Token);
        await _shop.CommitAsync("a-new");
        var next = await _shop.StartRelayAsync();
        await _shop.WaitForStatusAsync(0);
        await next.StopAsync(Token);
        time.Skip(TimeSpan.FromHours(2));
        resume.SetResult();

        // Only the former relay can send this one, and only after its stalled round.
        await _shop.CommitAsync("b");
        Assert.Equal(["a-new", "b"], await _shop.DrainAsync());
    }

    private sealed class SkippingTime : TimeProvider
    {
        private long _skipped;

        public void Skip(TimeSpan span) => Interlocked.Add(ref _skipped, (long)span.TotalSeconds * TimestampFrequency);

        public override long GetTimestamp() => base.GetTimestamp() + Interlocked.Read(ref _skipped);
    }

    private sealed class NextYear : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddYears(1);
    }
}
