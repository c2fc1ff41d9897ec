using ClusterLog.Raft;
using ClusterLog.Storage;
using ClusterLog.Storage.Directories;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Wal;

namespace ClusterLog.Broker.Hosting.Recovery;

/// <summary>
/// Writes one survivor's part of a plan through the WAL. The journal is durable first and deleted last, and every step between
/// can be repeated. After a crash or a failed write the broker does not start, and the command continues from the journal.
/// </summary>
internal static class RecoveryWriter
{
    /// <param name="journal">The encoded reports.</param>
    /// <param name="wait">Blocks until storage has completed a task, and throws its error.</param>
    public static void Write(StorageSet storage, int broker, RecoveryPlan plan, byte[] journal, Action<Task> wait)
    {
        foreach (var engine in storage.Engines)
        {
            RecoveryFiles.SaveJournal(engine.Disk, journal);
        }

        foreach (var group in plan.Groups.Where(group => group.Voters.Contains(broker)))
        {
            var (log, completion) = (OpenLog(storage, group.Group, wait), new Completion());
            var submission = new WalSubmission(completion);
            submission.Add(Remaining(log, group, (uint)plan.After.Version.Value));
            log.Storage.Submit(submission);
            wait(completion.Task);
        }

        foreach (var engine in storage.Engines)
        {
            ClusterIdFile.Save(engine.Disk, plan.After.ClusterId);
            if (engine.Joined is { } note)
            {
                engine.SaveJoined(note with { ClusterId = plan.After.ClusterId });
            }

            RecoveryFiles.DeleteJournal(engine.Disk);
        }
    }

    private static PartitionLog OpenLog(StorageSet storage, GroupId group, Action<Task> wait)
    {
        var log = storage.TryOpenLog(group);
        if (log is null && storage.Failure is null && storage.IsRemoved(group))
        {
            // An earlier replica's files are still being deleted.
            var deleted = new Completion();
            storage.WhenDeleted(group, deleted.SetResult);
            wait(deleted.Task);
            log = storage.TryOpenLog(group);
        }

        return log ?? throw new IOException($"No data directory is usable for {GroupNames.ByDirectory(group)}.");
    }

    private static GroupWrite Remaining(PartitionLog log, GroupRecovery group, uint incarnation)
    {
        var state = new HardState(group.Term, ReplicaId.None, incarnation, log.HardState.Commit);
        if (group.Snapshot is { } snapshot && log.LastIndex < snapshot.Index)
        {
            log.Reset(snapshot);
            return new(group.Group, state, [], default, null, snapshot);
        }

        if (log.LastTerm != group.Term && (log.LastTerm.Value, log.LastIndex.Value) != (group.Source?.LastTerm ?? 0, group.Source?.LastIndex ?? 0))
        {
            throw new RecoveryException(
                $"{group.Partition} changed during the recovery: expected its log to end at entry {group.Source?.LastIndex ?? 0}, found {log.LastIndex}.");
        }

        return new(group.Group, state, [.. group.Entries.Where(entry => entry.Index > log.LastIndex)], default, null);
    }

    private sealed class Completion() : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), IStorageCompletion
    {
        public void OnDurable(WalSubmission submission) => SetResult();

        public void OnFailed(WalSubmission submission, Exception error) => SetException(new IOException(error.Message, error));
    }
}
