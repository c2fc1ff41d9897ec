using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Features.Links;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.Copying;

/// <summary>Commits the fences of a promotion or failover. It waits neither for the source nor for appends.</summary>
internal sealed class PartitionFences(CopyContext context)
{
    private static readonly TimeSpan HookTimeout = TimeSpan.FromSeconds(5);

    private readonly MirrorWriter _writer = new(context.Services);

    public Func<PartitionInfo, CancellationToken, Task>? BeforeFence { get; set; }

    /// <summary>Starts the partition's fence if it is due. Needs the gate.</summary>
    public void Tick(PartitionCopy copy, long nowMs, long unixMs, CancellationToken cancellationToken)
    {
        if (copy is not { Mirror.State: MirrorState.Fencing, Progress: { } progress })
        {
            return;
        }

        copy.FinalLagMs ??= progress.LagMs(unixMs);
        if (!progress.Committed.IsFenced && !copy.IsFenceRunning && nowMs >= copy.FenceRetry.DueAtMs)
        {
            copy.IsFenceRunning = true;
            context.Start(() => FenceAsync(copy, progress, cancellationToken), cancellationToken);
        }
    }

    private async Task FenceAsync(PartitionCopy copy, CopyProgress progress, CancellationToken cancellationToken)
    {
        try
        {
            if (!copy.Mirror.IsFailover && BeforeFence is { } hook)
            {
                await RunHookAsync(hook, copy.Info, cancellationToken);
            }

            MirrorCheckpoint checkpoint;
            lock (context.Gate)
            {
                checkpoint = progress.Committed.Checkpoint with
                {
                    SourceEnd = progress.SourceEnd,
                    CaughtUpAtMs = progress.CaughtUpAtMs,
                };
            }

            var position = await _writer.FenceAsync(copy.Info, checkpoint).WaitAsync(cancellationToken);
            lock (context.Gate)
            {
                progress.Commit(position);
                copy.FenceRetry.Succeed();
            }
        }
        catch (BrokerException exception)
        {
            lock (context.Gate)
            {
                copy.FenceRetry.Fail(exception.Message, context.NowMs);
                context.Warn(copy, copy.FenceRetry);
            }
        }
        finally
        {
            lock (context.Gate)
            {
                copy.IsFenceRunning = false;
            }
        }
    }

    private async Task RunHookAsync(
        Func<PartitionInfo, CancellationToken, Task> hook, PartitionInfo partition, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(HookTimeout, context.Services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await hook(partition, either.Token).WaitAsync(either.Token);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            context.Logger.FinalProgressMissed(context.Link.Name, partition, exception.Message);
        }
    }
}
