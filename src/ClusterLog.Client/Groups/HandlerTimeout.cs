using ClusterLog.Client.Metadata;
using ClusterLog.Client.Records;
using ClusterLog.Client.Telemetry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Groups;

/// <summary>Enforces <see cref="GroupConsumerOptions.ProcessingTimeout"/> on a handler, also one that blocks or ignores its token.</summary>
internal sealed class HandlerTimeout(
    ClusterAccess access, GroupConsumerOptions options, Func<ConsumedRecord, CancellationToken, Task> handler, TimeSpan timeout)
{
    // Lets a cancelled handler clean up before the next attempt or record starts.
    private static readonly TimeSpan GraceMax = TimeSpan.FromSeconds(5);

    /// <summary>Logs and counts a timeout, and returns its exception.</summary>
    public static TimeoutException Report(ClusterAccess access, GroupConsumerOptions options, TopicPartition partition, long offset)
    {
        GroupsLog.TimedOut(access.Logger, options.Group, partition, offset, options.ProcessingTimeout);
        ClientMeter.CountTimeout(options.Group);
        return new TimeoutException(
            $"Processing offset {offset} of {partition} exceeded the ProcessingTimeout of "
            + $"{HumanFormat.ExactDuration(options.ProcessingTimeout.GetValueOrDefault())}.");
    }

    /// <exception cref="TimeoutException">The time is up. The handler's result is ignored: it may have returned because it was cancelled.</exception>
    public async Task<HandlerOutput?> HandleAsync(ConsumedRecord record, CancellationToken cancellationToken)
    {
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var token = attempt.Token;
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = Task.Run(
            async () =>
            {
                started.SetResult();
                var handling = handler(record, token);
                await handling.ConfigureAwait(false);
                return await HandlerOutput.OfAsync(handling).ConfigureAwait(false);
            },
            CancellationToken.None);

        // Time spent waiting for a thread is not the record's fault.
        await started.Task.ConfigureAwait(false);
        if (await EndsWithinAsync(running, timeout).ConfigureAwait(false))
        {
            return await running.ConfigureAwait(false);
        }

        var error = Report(access, options, record.Partition, record.Offset.Value);
        if (!await EndsWithinAsync(Task.WhenAll(attempt.CancelAsync(), running), timeout < GraceMax ? timeout : GraceMax).ConfigureAwait(false))
        {
            GroupsLog.Abandoned(access.Logger, options.Group, record.Partition, record.Offset.Value);
        }

        throw error;
    }

    private async Task<bool> EndsWithinAsync(Task task, TimeSpan limit)
    {
        await task.WaitAsync(limit, access.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }
}
