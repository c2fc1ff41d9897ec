using ClusterLog.Raft;
using ClusterLog.Storage.Checkpoints;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Records;

namespace ClusterLog.Storage.Wal;

/// <summary>Holds the work that ends in the current block, and reports its outcome in order. Used on the lane's thread.</summary>
internal sealed class WalCompletions(
    WalGroups groups, WalRunTracker runs, StorageCounters counters, Func<GroupId, GroupProgress> progressOf)
{
    private readonly List<WalWork> _ended = [];
    private Action? _report;
    private ulong _nextSequence;

    /// <summary>Called once a group's removal is durable.</summary>
    public Action<GroupProgress> GroupRemoved { get; set; } = _ => { };

    /// <summary>Called once a group's log durably begins elsewhere; with the checkpoint, where it was installed.</summary>
    public Action<GroupProgress, LogStart, Checkpoint?> StartMoved { get; set; } = (_, _, _) => { };

    /// <summary>Called with a group and its incarnation once its hard state is durable.</summary>
    public Action<GroupId, uint> StateDurable { get; set; } = static (_, _) => { };

    public void Add(WalWork work) => _ended.Add(work);

    /// <summary>Reports success once the block is written.</summary>
    public void CompleteEnded(ulong nextSequence)
    {
        _nextSequence = nextSequence;
        if (_ended is [{ Submission: { } first }, _, ..])
        {
            first.Completion.ReportBlock(_report ??= Report);
        }
        else
        {
            Report();
        }
    }

    /// <summary>Fails the work in the current block, then the work that is still queued.</summary>
    public void FailAll(WalQueue queue, Exception error)
    {
        queue.DrainTo(_ended);
        foreach (var work in _ended)
        {
            counters.AddWalQueueBytes(-work.Bytes);
            work.Submission?.Completion.OnFailed(work.Submission, error);
        }

        _ended.Clear();
    }

    private void Report()
    {
        foreach (var work in _ended)
        {
            counters.AddWalQueueBytes(-work.Bytes);
            if (work.Submission is { } submission)
            {
                submission.Dispose();
                OnWritesDurable(submission);
                counters.WalSubmissionDone();
                submission.Completion.OnDurable(submission);
            }
            else if (work.Trim is { } start)
            {
                OnStartDurable(work.Group, start, null);
            }
            else if (work.Fence is not null || work.Remade is not null)
            {
                OnRepairDurable(work, _nextSequence);
            }
            else
            {
                // Its own, even where the group is here again by now.
                GroupRemoved(work.Removed!);
            }
        }

        _ended.Clear();
    }

    private void OnWritesDurable(WalSubmission submission)
    {
        foreach (var write in submission.Writes)
        {
            if (write.HardState is { } hardState)
            {
                StateDurable(write.Group, hardState.Incarnation);
            }

            if (write.Snapshot is { } snapshot)
            {
                var start = new LogStart(snapshot.Index, snapshot.Term, snapshot.NextOffset);
                OnStartDurable(write.Group, start, Checkpoint.Of(snapshot));
            }
        }
    }

    private void OnStartDurable(GroupId id, LogStart start, Checkpoint? installed)
    {
        if (groups.Find(id) is { } group)
        {
            // In this order: once the owner sees the index, it hands entries over that are to come behind the move.
            StartMoved(group.Progress, start, installed);
            group.Progress.StartIndex = start.Index;
        }
    }

    private void OnRepairDurable(in WalWork work, ulong nextSequence)
    {
        if (work.Fence is { } reached)
        {
            // The new log may get entries again that were damaged here, before the WAL has it.
            runs.ForgetRuns(progressOf(work.Group), LogIndex.Zero);
            reached(nextSequence);
        }

        if (work.Remade is { } remade && groups.Find(work.Group) is { } group)
        {
            group.Progress.StartIndex = remade.Segments.Start.Index;
        }
    }
}
