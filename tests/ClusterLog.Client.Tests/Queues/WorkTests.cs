using System.Collections.Concurrent;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Tests.Queues;

/// <summary>Records that are given to a handler: how many at a time, what comes of them, and how it ends.</summary>
public sealed class WorkTests : QueueTest
{
    [Fact]
    public async Task Work_ManyRecords_HandlesEachOnceByAsManyAsAreWanted()
    {
        await ProduceAsync(600);
        var handled = new ConcurrentQueue<int>();
        var (running, most) = (0, 0);
        var allRun = new TaskCompletionSource();
        await WorkUntilAsync(
            async (record, _) =>
            {
                most = Math.Max(most, Interlocked.Increment(ref running));
                if (running == 7)
                {
                    allRun.TrySetResult();
                }

                await allRun.Task;
                handled.Enqueue(Value(record));
                Interlocked.Decrement(ref running);
            },
            () => AckedCount == 600,
            new WorkerOptions { Workers = 7 });
        Assert.Equal(Enumerable.Range(0, 600), handled.Order());
        Assert.Equal(7, most);
    }

    [Fact]
    public async Task Work_HandlerFails_SaysWhyAndGetsTheRecordAgain()
    {
        await ProduceAsync(1);
        var failures = new List<int>();
        await WorkUntilAsync(
            (record, _) =>
            {
                failures.Add(record.Failures);
                return record.Failures < 2 ? throw new FormatException("bad") : Task.CompletedTask;
            },
            () => AckedCount == 1);
        Assert.Equal([0, 1, 2], failures);
        Assert.Equal((SettleVerb.Fail, -1, "FormatException: bad"), Settled.Select(static one => (one.Item.Verb, one.Item.DelayMs, one.Item.Reason)).First());
    }

    [Fact]
    public async Task Work_ErrorThatNoAttemptCures_SendsTheRecordToTheDeadLetters()
    {
        await ProduceAsync(2, partitions: 1);
        await WorkUntilAsync(
            static (record, _) => Value(record) == 0 ? throw new FormatException("bad") : Task.CompletedTask,
            () => AckedCount == 1 && Subscription.Queue().Dead.Count == 1,
            new WorkerOptions { ShouldRetry = static error => error is not FormatException });
        Assert.Equal("FormatException: bad", Subscription.Queue().Dead[0]);
    }

    [Fact]
    public async Task Work_AnswerToAnAckIsLate_GoesOnWithTheNextRecords()
    {
        await ProduceAsync(5, partitions: 1);
        var gate = new TaskCompletionSource();
        Subscription.SettleGate = gate.Task;
        await WorkUntilAsync(
            (record, _) =>
            {
                if (Value(record) == 4)
                {
                    gate.SetResult();
                }

                return Task.CompletedTask;
            },
            () => AckedCount == 5);
        Assert.True(gate.Task.IsCompleted);
    }

    [Fact]
    public async Task Work_LeaseIsLost_CancelsTheHandler()
    {
        Subscription.LeaseMs = 300;
        await ProduceAsync(1);
        var isCancelled = false;
        await WorkUntilAsync(
            async (record, cancellationToken) =>
            {
                lock (Cluster.Gate)
                {
                    Subscription.Queue().GiveToAnother(0);
                }

                await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.Delay(Timeout.Infinite, cancellationToken));
                isCancelled = true;
                Cluster.SignalChange();
                cancellationToken.ThrowIfCancellationRequested();
            },
            () => isCancelled);
        Assert.Equal(0, AckedCount);
    }

    [Fact]
    public async Task Work_HandlerTakesLong_KeepsItsRecordAndGivesThoseBackThatWait()
    {
        Subscription.LeaseMs = 300;
        await ProduceAsync(3, partitions: 1);
        var goOn = new TaskCompletionSource();
        var working = WorkUntilAsync((record, _) => Value(record) == 0 ? goOn.Task : Task.CompletedTask, () => AckedCount == 3);
        await Cluster.WaitUntilAsync(
            () => Subscription.Queue().Outstanding
                    .Count(static one => one.Value is { IsReady: true, Deliveries: 0 }) == 2
                && Settled.Any(static one => one.Item is { Offset: 0, Verb: SettleVerb.Extend }));
        Assert.False(Subscription.Queue().Outstanding[0].IsReady);
        goOn.SetResult();
        await working;
    }

    [Fact]
    public async Task Cancel_WhileAHandlerRuns_FinishesItAndGivesBackTheRest()
    {
        await ProduceAsync(3, partitions: 1);
        using var stop = new CancellationTokenSource();
        var (isRunning, goOn) = (new TaskCompletionSource(), new TaskCompletionSource());
        var working = Client.WorkAsync(
            "s",
            async (_, cancellationToken) =>
            {
                isRunning.SetResult();
                await goOn.Task;
                Assert.False(cancellationToken.IsCancellationRequested);
            },
            cancellationToken: stop.Token);
        await isRunning.Task;
        await Cluster.WaitUntilAsync(() => Subscription.Queue().Outstanding.Count == 3);
        await stop.CancelAsync();
        Assert.False(working.IsCompleted);
        goOn.SetResult();
        await working;
        Assert.Equal([0L], Subscription.Queue().Acked);
        Assert.All(Subscription.Queue().Outstanding.Values, static lease => Assert.True(lease is { IsReady: true, Failures: 0 }));
    }

    [Fact]
    public async Task Cancel_HandlerTakesTooLong_CancelsItsTokenAndGivesTheRecordBack()
    {
        await ProduceAsync(1);
        using var stop = new CancellationTokenSource();
        await Client.WorkAsync(
            "s",
            async (_, cancellationToken) =>
            {
                await stop.CancelAsync();
                await Task.Delay(Timeout.Infinite, cancellationToken);
            },
            new WorkerOptions { StopTimeout = TimeSpan.FromMilliseconds(20) },
            stop.Token);
        Assert.True(Subscription.Queue().Outstanding[0] is { IsReady: true, Failures: 0 });
    }

    [Fact]
    public async Task Work_SubscriptionIsDeleted_FailsOnceHandlersHaveEnded()
    {
        await ProduceAsync(1);
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => Client.WorkAsync(
            "s",
            (_, _) =>
            {
                lock (Cluster.Gate)
                {
                    Cluster.Subscriptions.Remove("s");
                }

                Cluster.SignalChange();
                return Task.CompletedTask;
            },
            cancellationToken: Cancelled));
        Assert.Equal(ErrorCode.UnknownSubscription, error.Code);
    }

    [Fact]
    public async Task Work_OptionsFail_EndsWithTheirError()
    {
        await ProduceAsync(1);
        var options = new WorkerOptions { Workers = 3, ShouldRetry = static _ => throw new NotSupportedException("no") };
        await Assert.ThrowsAsync<NotSupportedException>(() => Client.WorkAsync(
            "s", static (_, _) => throw new FormatException(), options, Cancelled));
    }

    private int AckedCount => Enumerable.Range(0, Partitions).Sum(partition => Subscription.Queue(partition).Acked.Count);

    private async Task WorkUntilAsync(
        Func<LeasedRecord, CancellationToken, Task> handler, Func<bool> condition, WorkerOptions? options = null)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        var working = Client.WorkAsync("s", handler, options, stop.Token);
        await Task.WhenAny(Cluster.WaitUntilAsync(condition), working);
        await stop.CancelAsync();
        await working;
    }
}
