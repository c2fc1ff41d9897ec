using System.Buffers;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>Shows records of subscriptions, and leaves them where they are.</summary>
internal sealed class PeekService(ClientServices services)
{
    private readonly LeaseReader _reader = services.ColdFetches.Leases;

    public async Task<(IReadOnlyList<ReadOnlySequence<byte>> Batches, PeekedRecords[] Records)> PeekAsync(
        ServiceRequest request, string subscription, PartitionKey target, WorkState state, int maxRecords, int maxBytes,
        bool offsetsOnly, int skip)
    {
        request.Access.Queue(subscription, target.Topic);
        if (maxRecords < 1 || !Enum.IsDefined(state))
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument,
                $"A peek needs a record count of at least 1 and a state from 1 to {(int)WorkState.Retrying}; found "
                + $"{maxRecords} and {(int)state}.");
        }

        if (skip is < 0 or >= ProtocolLimits.PeekedOffsetsMax)
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument,
                $"A peek can read only the first {ProtocolLimits.PeekedOffsetsMax} records of a partition; cannot skip "
                + $"{skip}.");
        }

        var found = SubscribedPartition.Find(services, subscription, target.Topic, target.Partition, writes: false);
        await LeaderRead.ConfirmAsync(services, found.Partition);
        if (offsetsOnly)
        {
            var count = Math.Min(maxRecords, ProtocolLimits.PeekedOffsetsMax - skip);
            var all = Skip(await LookAsync(request, found, state, skip + count), skip);
            return ([], [.. all.Select(static run => new PeekedRecords(
                run.First, (int)run.Count, run.Deliveries, run.Failures, TimeOf(run), string.Empty))]);
        }

        var bytesMax = Math.Clamp(maxBytes, 1, services.Options.Limits.FetchBytesMax);
        request.Weigh(bytesMax);
        var end = skip + Math.Min(maxRecords, ProtocolLimits.PeekedRecordsMax);
        var runs = Skip(await LookAsync(request, found, state, end), skip);
        var leases = runs.OrderBy(static run => run.First).Select(static run => new QueueLease(run.First, (int)run.Count, 0, 0, 0));
        var memory = _reader.NewBuffers();
        var isHeld = false;
        try
        {
            var read = await _reader.ReadAsync(
                found.Partition, [.. leases], bytesMax, memory, needsNativeBatches: request.NeedsNativeBatches);
            read = await BatchConverter.ConvertAsync(request, read, memory);
            request.RequireDeliverable(found.Partition, read.SizeBytes, bytesMax);
            request.HoldRecords(read.SizeBytes);
            request.Hold(memory);
            isHeld = true;
            return (read.Batches, [.. runs.Select(static run => new PeekedRecords(
                run.First, (int)run.Count, run.Deliveries, run.Failures, TimeOf(run), run.Reason))]);
        }
        finally
        {
            if (!isHeld)
            {
                memory.Dispose();
            }
        }
    }

    private static List<QueueRun> Skip(IReadOnlyList<QueueRun> runs, long count)
    {
        List<QueueRun> left = [];
        foreach (var run in runs)
        {
            if (count < run.Count)
            {
                left.Add(run.Cut(run.First + count, run.End));
            }

            count = Math.Max(0, count - run.Count);
        }

        return left;
    }

    /// <summary>Looks again while the log is being read for what was there when it was first looked at.</summary>
    private async Task<IReadOnlyList<QueueRun>> LookAsync(
        ServiceRequest request, SubscribedPartition found, WorkState state, int recordsMax)
    {
        for (var end = long.MaxValue; ;)
        {
            var work = new PeekWork(found.Partition, found.Subscription, state, recordsMax)
            {
                DeadlineMilliseconds = services.Time.GetMilliseconds() + QueueWork.CommitMilliseconds,
                ParksDead = LetterQueues.ParksDead(services.Metadata.Snapshot, found.Subscription),
            };
            found.Post(services, work);
            var peeked = await work.Answer;
            end = Math.Min(end, peeked.Unsorted?.HighWatermark ?? 0);
            if (state is not (WorkState.Ready or WorkState.Delayed)
                || peeked.Runs.Sum(static run => run.Count) >= recordsMax
                || !(peeked.Unsorted?.First < end))
            {
                return peeked.Runs;
            }

            if (services.Time.GetElapsedTime(request.StartedAt) > ReceiveService.SortingMax)
            {
                // The scan continues, so a retry gets further.
                throw new BrokerException(
                    ErrorCode.LeaderNotAvailable,
                    $"The leader is still scanning {found.Partition} for matching records.");
            }

            await Task.Delay(ReceiveService.SortingPause, services.Time, request.Caller.Closed);
        }
    }

    // Restored and redriven records have small numbers there, which only order them.
    private static long TimeOf(QueueRun run) => run.At <= QueueRun.RedrivenAt ? 0 : run.At;
}
