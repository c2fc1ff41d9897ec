using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Threading.Channels;
using ClusterLog.Client.Testing.Tests;

namespace ClusterLog.Client.Tests.Groups;

public sealed class HungHandlerTests : GroupTest
{
    private static readonly GroupConsumerOptions Timed = Options with { ProcessingTimeout = TimeSpan.FromMilliseconds(400) };

    private readonly TaskCompletionSource _unblocked = new();

    public override ValueTask DisposeAsync()
    {
        _unblocked.TrySetResult();
        return base.DisposeAsync();
    }

    [Theory]
    [InlineData(null)]
    [InlineData(4)]
    public async Task Consume_HandlerHangs_IsLoggedAndCountedUntilItReturns(int? workers)
    {
        var changes = Channel.CreateUnbounded<long>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "clusterlog.client.processing.stalled")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, change, tags, _) => _ = tags[1].Value is "hung" && changes.Writer.TryWrite(change));
        listener.Start();
        await ProduceAsync(1);
        using var log = new RecordingLoggers();
        using var stop = new CancellationTokenSource();
        await using var client = Cluster.CreateClient(loggers: log);
        await using var consumer = client.JoinGroup(Options with { Group = "hung", StallWarningAfter = TimeSpan.FromMilliseconds(20) });
        var consuming = consumer.ConsumeAsync((_, _) => _unblocked.Task, new HandlerOptions { Workers = workers }, stop.Token);

        Assert.Equal(1, await changes.Reader.ReadAsync(Cancelled));
        Assert.Contains(log.Warnings, static line => line.Contains("offset 0 of t/0 is still being processed", StringComparison.Ordinal));
        _unblocked.SetResult();
        Assert.Equal(-1, await changes.Reader.ReadAsync(Cancelled));
        await stop.CancelAsync();
        await consuming;
    }

    [Theory]
    [InlineData("ignores", 4)]
    [InlineData("blocks", null)]
    [InlineData("swallows", null)]
    public async Task Consume_HandlerTimesOut_FailsThatRecordAndGoesOn(string how, int? workers)
    {
        await ProduceAsync(2, partitions: 1, keys: 1);
        var failed = new ConcurrentQueue<FailedRecord>();
        using var stop = new CancellationTokenSource();
        await using var consumer = Client.JoinGroup(Timed);
        await consumer.ConsumeAsync(
            (record, token) => Value(record) == 0 ? HangAsync(how, token) : stop.CancelAsync(),
            new HandlerOptions { Workers = workers, Retry = RetryPolicy.None, OnFailed = (one, token) => Task.Run(() => failed.Enqueue(one), token) },
            stop.Token);

        Assert.IsType<TimeoutException>(Assert.Single(failed, static one => Value(one.Record) == 0).Error);
        Assert.Equal(2, Group.OffsetOf(Id(0)));
    }

    [Fact]
    public async Task Consume_TimeoutWithoutOnFailed_ThrowsAndDoesNotCommitTheRecord()
    {
        await ProduceAsync(2, partitions: 1);
        await using var consumer = Client.JoinGroup(Timed);
        var error = await Assert.ThrowsAsync<HandlerFailedException>(() => consumer.ConsumeAsync(
            (_, token) => Task.Delay(Timeout.Infinite, token), new HandlerOptions { Retry = RetryPolicy.None }, Cancelled));
        Assert.IsType<TimeoutException>(error.InnerException);
        Assert.Equal(0, Group.OffsetOf(Id(0)));
    }

    [Fact]
    public async Task Dispose_WhileAHandlerHangs_EndsAndLeavesTheRecordToTheNextMember()
    {
        await ProduceAsync(1);
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var consumer = Client.JoinGroup(Timed);
        var consuming = consumer.ConsumeAsync(
            (_, _) =>
            {
                started.TrySetResult();
                return _unblocked.Task;
            },
            cancellationToken: Cancelled);
        await started.Task;
        await consumer.DisposeAsync();
        await consuming;

        await using var next = Client.JoinGroup(Options);
        AssertOnceInOrder(await ReadAsync(next, 1), 1);
    }

    [Fact]
    public async Task Enumeration_BodyTimesOut_HandsTheRecordToAnotherMemberAndThrows()
    {
        await ProduceAsync(Partitions);
        await using var stuck = Client.JoinGroup(Timed with { OnRevoked = static (_, _, _) => Task.CompletedTask });
        await using var records = stuck.ConsumeAsync(Cancelled).GetAsyncEnumerator(Cancelled);
        Assert.True(await records.MoveNextAsync());

        await using var other = NewClient().JoinGroup(Options);
        AssertOnceInOrder(await ReadAsync(other, Partitions), Partitions);
        var error = await Assert.ThrowsAsync<HandlerFailedException>(async () => await records.MoveNextAsync());
        Assert.IsType<TimeoutException>(error.InnerException);
    }

    [Theory(Timeout = 60_000)]
    [InlineData(null)]
    [InlineData(Partitions)]
    public async Task Rebalance_WhileHandlersHang_HandsTheirRecordsOverAfterTheTimeout(int? workers)
    {
        await ProduceAsync(Partitions);
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var stuck = Client.JoinGroup(Timed);
        var consuming = stuck.ConsumeAsync(
            (_, _) =>
            {
                started.TrySetResult();
                return _unblocked.Task;
            },
            new HandlerOptions { Workers = workers, Retry = new RetryPolicy { Attempts = 1000 } },
            Cancelled);
        await started.Task;

        await using var other = NewClient().JoinGroup(Options);
        var moved = await ReadAsync(other, Partitions / 2);
        Assert.False(consuming.IsCompleted);
        await stuck.DisposeAsync();
        await consuming;

        AssertOnceInOrder([.. moved, .. await ReadAsync(other, Partitions / 2)], Partitions);
    }

    private Task HangAsync(string how, CancellationToken cancellationToken)
    {
        if (how == "blocks")
        {
            _unblocked.Task.Wait(CancellationToken.None);
        }

        return how == "swallows" ? Task.WhenAny(Task.Delay(Timeout.Infinite, cancellationToken)) : _unblocked.Task;
    }
}
