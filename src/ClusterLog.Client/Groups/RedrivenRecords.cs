using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Client.Groups;

/// <summary>
/// Takes a member's share of the group's redriven records from their queue; see <see cref="GroupLetters"/>. Only the
/// member that has a record's partition handles it, because members can have different topics and handlers. A record
/// leaves the queue once it is processed, so it waits there while no member can take it.
/// </summary>
/// <param name="handleAsync">Returns whether the record was processed.</param>
internal sealed class RedrivenRecords(
    ClusterAccess access,
    string group,
    GroupAssignment assignment,
    Func<GroupPartition, ConsumedRecord, RedriveLease, Task<bool>> handleAsync)
{
    private const int BatchMax = 100;

    /// <summary>How often a member looks for the queue, which the group's first redrive creates.</summary>
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The pause of a record that is passed on grows by this with each delivery, since nobody may want it.
    /// </summary>
    private static readonly TimeSpan PassingStep = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PassingPauseMax = TimeSpan.FromSeconds(5);

    private readonly string _queue = GroupLetters.QueueOf(group);
    private ErrorCode? _reported;

    /// <summary>Runs until cancelled. A failure only delays the redriven records, and never stops the member.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (TopicName.IsValid(_queue))
            {
                await Task.Delay(ProbeInterval, access.Time, cancellationToken).ConfigureAwait(false);
                await TryProcessAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
        {
            // The handler call or the client has ended. What was not acknowledged is delivered again.
        }
    }

    private async Task TryProcessAsync(CancellationToken cancellationToken)
    {
        var exists = false;
        try
        {
            exists = await TopicProbe.IsVisibleAsync(access, _queue, cancellationToken).ConfigureAwait(false);
            if (exists && await TopicProbe.HoldsRedrivenAsync(access, _queue, cancellationToken).ConfigureAwait(false))
            {
                await ProcessAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        catch (ClusterLogException error)
        {
            // The member's other requests already report a cluster that cannot be reached.
            if (exists && error.Code != _reported)
            {
                _reported = error.Code;
                GroupsLog.RedriveDelayed(access.Logger, group, _queue, error.Message);
            }
        }
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        var worker = new Worker(access, _queue, new WorkerOptions());
        await using var closing = worker.ConfigureAwait(false);
        while (assignment.GetAll().Length > 0)
        {
            var received = await worker.ReceiveAsync(BatchMax, null, cancellationToken).ConfigureAwait(false);
            _reported = null;

            // First, so that other members do not wait for this one's handler.
            var byOwner = received.ToLookup(leased => FindPartition(leased) is not null);
            await PassOnAsync(worker, [.. byOwner[false]]).ConfigureAwait(false);
            foreach (var leased in byOwner[true])
            {
                cancellationToken.ThrowIfCancellationRequested();
                var lease = new RedriveLease(worker, leased);
                if (FindPartition(leased) is not var (partition, record)
                    || !await handleAsync(partition, record, lease).ConfigureAwait(false))
                {
                    await PassOnAsync(worker, [leased]).ConfigureAwait(false);
                }
                else if (!lease.IsSettled)
                {
                    // Not cancelled: a member that stops in order must not have the record handled twice.
                    await worker.AckAsync([leased], CancellationToken.None).ConfigureAwait(false);
                }
            }
        }
    }

    /// <summary>The record as the handler gets it; null unless this member has its partition.</summary>
    private (GroupPartition Partition, ConsumedRecord Record)? FindPartition(LeasedRecord leased) =>
        LetterOrigin.Restore(leased.Record) is { } record && assignment.Find(record.Partition) is { } partition
            ? (partition, record with { Key = RedrivenKey.Restore(record.Key), IsRedriven = true })
            : null;

    private static Task PassOnAsync(Worker worker, List<LeasedRecord> records)
    {
        if (records.Count == 0)
        {
            return Task.CompletedTask;
        }

        var pause = PassingStep * records.Min(static leased => leased.Deliveries);
        return worker.ReleaseAsync(records, pause < PassingPauseMax ? pause : PassingPauseMax, CancellationToken.None);
    }
}
