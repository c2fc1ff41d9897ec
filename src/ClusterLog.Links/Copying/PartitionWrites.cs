using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Features.Links;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Links.Copying;

/// <summary>
/// Reads partitions' positions, and commits their appends and checkpoints. A partition has a task only while it has
/// such work, and one write at a time. After any failure it drops what is fetched, and reads its position again.
/// </summary>
/// <param name="router">Null without a source.</param>
/// <param name="write">Behaves as <see cref="MirrorWriter.AppendAsync"/>.</param>
internal sealed class PartitionWrites(
    CopyContext context,
    SourceRouter? router,
    TopicStopper stopper,
    Func<PartitionInfo, MirrorAppend, Task<MirrorPosition>> write)
{
    /// <summary>How often a partition that is not being copied stores the source's end.</summary>
    private const long SourceEndMs = 60_000;

    /// <summary>How long an append may use the memory budget that all partitions share.</summary>
    private static readonly TimeSpan StallTime = TimeSpan.FromSeconds(1);

    private readonly MirrorWriter _writer = new(context.Services);

    /// <summary>Starts the work that no fetch starts: loads and checkpoints. Needs the gate.</summary>
    public void Tick(PartitionCopy copy, long nowMs, long unixMs, CancellationToken cancellationToken)
    {
        if (copy.IsWriting || nowMs < copy.WriteRetry.DueAtMs)
        {
            return;
        }

        if (copy.IsLoaded && IsCheckpointDue(copy, copy.Progress!, nowMs, unixMs))
        {
            (copy.Queued, copy.CheckpointAtMs) = (new(), nowMs);
        }

        if (!copy.IsLoaded || copy.Queued is not null)
        {
            Begin(copy, cancellationToken);
        }
    }

    /// <summary>Makes sure that a task works off the partition's queue. Needs the gate.</summary>
    public void Begin(PartitionCopy copy, CancellationToken cancellationToken)
    {
        if (!copy.IsWriting)
        {
            (copy.IsWriting, copy.WroteAtMs) = (true, context.NowMs);
            context.Start(() => RunAsync(copy, cancellationToken), cancellationToken);
        }
    }

    private bool IsCheckpointDue(PartitionCopy copy, CopyProgress progress, long nowMs, long unixMs)
    {
        if (copy.Mirror.State == MirrorState.Fencing || progress.Committed.IsFenced
            || nowMs - copy.CheckpointAtMs < PartitionCopy.CheckpointMsMin)
        {
            return false;
        }

        return progress.IsCheckpointDue(unixMs, copy.CheckpointIntervalMs, copy.Mirror.GapAcceptedAtMs)
            || progress.HasWholeTransactions(context.Times.WholeAtMs)
            || (nowMs - copy.WroteAtMs >= SourceEndMs && progress.SourceEnd > progress.Committed.Checkpoint.SourceEnd);
    }

    private async Task RunAsync(PartitionCopy copy, CancellationToken cancellationToken)
    {
        try
        {
            while (NextStep(copy, cancellationToken) is { } step)
            {
                await step();
            }
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            lock (context.Gate)
            {
                copy.Unload();
                (copy.IsWriting, copy.IsHeld) = (false, false);
                copy.IsStorageFull = exception is BrokerException { Code: ErrorCode.StorageFull };
                copy.WriteRetry.Fail(exception.Message, context.NowMs);
                context.Warn(copy, copy.WriteRetry);
            }

            if (exception is not BrokerException)
            {
                throw;
            }
        }
    }

    private Func<Task>? NextStep(PartitionCopy copy, CancellationToken cancellationToken)
    {
        lock (context.Gate)
        {
            copy.WroteAtMs = context.NowMs;
            context.Wake(copy);
            if (!copy.IsLoaded && context.Partitions.Contains(copy))
            {
                return () => LoadAsync(copy, cancellationToken);
            }

            if (copy is not { Queued: { } pending, Progress: { } progress })
            {
                (copy.IsWriting, copy.IsHeld) = (false, false);
                return null;
            }

            copy.Queued = null;
            var append = new MirrorAppend(
                progress.Committed.End, pending.Batches, progress.Next, copy.StartOffset, progress.Checkpoint)
            {
                AgesFromCopy = !SourceIdentity.IsApacheKafka(context.Link),
                Transactions = progress.ChangeTransactions(pending.Transactions, context.Times.WholeAtMs),
            };
            return () => WriteAsync(copy, pending, append, cancellationToken);
        }
    }

    private async Task LoadAsync(PartitionCopy copy, CancellationToken cancellationToken)
    {
        var term = copy.Term;
        var position = await _writer.ReadAsync(copy.Info).WaitAsync(cancellationToken);
        lock (context.Gate)
        {
            if (copy.Term == term)
            {
                // The previous leader may have caught up on a connection that it never reported.
                if (position.Checkpoint.CaughtUpAtMs > (copy.Progress?.CaughtUpAtMs ?? 0))
                {
                    context.ConnectedAtMs = Math.Max(context.ConnectedAtMs, position.Checkpoint.CaughtUpAtMs);
                }

                copy.Load(position);
            }
        }
    }

    private async Task WriteAsync(
        PartitionCopy copy, PendingAppend pending, MirrorAppend append, CancellationToken cancellationToken)
    {
        var stop = pending.Stop;
        try
        {
            if (pending.NeedsIdentityCheck && !await router!.ConfirmAsync(copy, cancellationToken))
            {
                Retry(copy, $"The source has not confirmed that {copy.Info.Topic} is still the same topic.");
                return;
            }

            if (pending.Loss is not null && context.Services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.Failover)
            {
                await new LinkStore(context.Services)
                    .RecordFirstGapAsync(context.Link, copy.Info.Topic, pending.Loss, cancellationToken);
            }

            await AppendAsync(copy, pending, append, cancellationToken);

            // A deposed leader's position is outdated, and the source may have deleted it with good reason.
            if (stop is not null
                && (await _writer.ReadAsync(copy.Info).WaitAsync(cancellationToken)).End != append.NextOffset)
            {
                Retry(copy, "");
                return;
            }
        }
        catch (BrokerException refusal) when (refusal.Code == ErrorCode.InvalidBatch)
        {
            stop = StopRules.Invalid(copy.Info, append.From, refusal.Message);
        }
        finally
        {
            pending.Release();
        }

        if (stop is not null)
        {
            lock (context.Gate)
            {
                // An unload since the fetch, such as for a stop and a resume, makes the cause outdated.
                context.Partitions.FollowMetadata();
                if (copy.IsLoaded)
                {
                    stopper.Stop(copy, stop, cancellationToken);
                }

                Retry(copy, stop.Message);
            }
        }
    }

    private async Task AppendAsync(
        PartitionCopy copy, PendingAppend pending, MirrorAppend append, CancellationToken cancellationToken)
    {
        var progress = copy.Progress!;
        if (pending.Bytes > 0 && progress.Committed is { Checkpoint: { CaughtUpAtMs: <= 0, SafeAtMs: <= 0 } } empty
            && empty.Start == empty.End)
        {
            // A crash can commit batches without the checkpoint after them, so the copy's start is stored first.
            var first = append.Checkpoint!.Value with { Mark = empty.Checkpoint.Mark, CaughtUpAtMs = 0 };
            var starting = write(copy.Info, new(empty.End, [], empty.End, empty.Start, first));
            if (await StallsAsync(copy, starting, cancellationToken))
            {
                pending.Release();
                await starting.WaitAsync(cancellationToken);
                return;
            }

            await starting;
        }

        var appending = write(copy.Info, append);
        context.Memory.Held.Add(pending.Bytes);
        pending.Release();
        await StallsAsync(copy, appending, cancellationToken);
        context.Memory.Held.Give(pending.Bytes);
        var position = await appending.WaitAsync(cancellationToken);
        context.Services.Metrics.Links.Copied(context.Link.Name, pending.Records, pending.Bytes);
        lock (context.Gate)
        {
            progress.Commit(position);
            progress.LastTimestampMs = pending.Bytes > 0 ? pending.LastTimestampMs : progress.LastTimestampMs;
            copy.WriteRetry.Succeed();
            copy.IsStalled = false;
            copy.IsStorageFull = false;
            if (position.End != append.NextOffset || position.IsFenced)
            {
                copy.Unload();
            }
        }
    }

    /// <summary>
    /// Waits for a short time. If the append has not ended by then, drops what the partition has fetched meanwhile, and
    /// keeps it out of the fetches. The append's own bytes are in the log, where producers' backpressure applies.
    /// </summary>
    private async Task<bool> StallsAsync(PartitionCopy copy, Task appending, CancellationToken cancellationToken)
    {
        await appending.WaitAsync(copy.IsStalled ? TimeSpan.Zero : StallTime, context.Services.Time, cancellationToken)
            .ConfigureAwait(LinkTasks.Quietly);
        if (appending.IsCompleted)
        {
            return false;
        }

        lock (context.Gate)
        {
            copy.IsStalled = true;
            copy.Unload();
        }

        return true;
    }

    private void Retry(PartitionCopy copy, string error)
    {
        lock (context.Gate)
        {
            copy.Unload();
            if (copy.Broker != PartitionCopy.NoBroker)
            {
                copy.FailAtSource(error, context.NowMs);
            }
        }
    }
}
