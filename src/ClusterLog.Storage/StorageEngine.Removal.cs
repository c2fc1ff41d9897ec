using ClusterLog.Raft;
using ClusterLog.Storage.Flushing;
using ClusterLog.Storage.Wal;

namespace ClusterLog.Storage;

/// <content>Groups that leave, and that come back as another.</content>
internal sealed partial class StorageEngine
{
    /// <summary>
    /// True while the directory remembers that a group was removed: only <see cref="Readmit"/> opens its log again. Any thread.
    /// </summary>
    public bool IsRemoved(GroupId group) => Progress.IsRemoved(group);

    /// <summary>
    /// Forgets a group: records that in the WAL, behind all of its writes that still count, then deletes its segments in
    /// the background; a restart in between goes on with it. Does nothing where it is removed already. The group's owner thread,
    /// which uses its log no more.
    /// </summary>
    /// <param name="mayHaveDiverged">If its replica is fenced, its segments go to the damaged folder instead.</param>
    public void Remove(GroupId group, bool mayHaveDiverged = false)
    {
        var progress = Progress.Of(group);
        if (progress.Removed)
        {
            // A second record of it could come behind the group's return, and end that.
            return;
        }

        progress.SetsSegmentsAside = mayHaveDiverged && HasUnsavedRecords(group);
        progress.Removed = true;
        if (_logs.TryRemove(group, out var log))
        {
            log.EvictAll();
            log.Drop();
        }

        _recovered.TryRemove(group, out _);
        Lost.Forget(group);
        Lane.Remove(progress);
    }

    /// <summary>
    /// A new log for a group that was removed from here, since its replica had moved to another directory or broker, and that
    /// comes back as another; null while something of the old one is left. By the group's owner thread.
    /// </summary>
    public PartitionLog? Readmit(GroupId group)
    {
        if (Progress.Of(group) is not { Removed: true, FolderDeleted: true })
        {
            return null;
        }

        var progress = Progress.Renew(group);
        Lane.Readmit(new RecoveredGroup(progress.Segments, []));
        return _logs[group] = new PartitionLog(this, progress, null);
    }

    /// <inheritdoc cref="StorageSet.WhenDeleted"/>
    public void WhenDeleted(GroupId group, Action deleted) => Progress.Of(group).WhenDeleted(deleted);

    /// <summary>
    /// Lets go of the memory of a group's log, in a directory that has failed; what is on disk stays as it is. The group's
    /// owner thread, which uses its log no more.
    /// </summary>
    public void Abandon(GroupId group)
    {
        if (_logs.TryRemove(group, out var log))
        {
            log.Drop();
        }
    }

    private void DeleteFiles(GroupProgress progress)
    {
        progress.WhenDeleted(() => Progress.Forget(progress));
        SegmentWriter.Enqueue(new SegmentWrite(progress, Step: BeforeDeleting, IsRemoval: true));

        void BeforeDeleting()
        {
            if (progress.SetsSegmentsAside)
            {
                Salvage.SetSegmentsAside(progress.Group);
            }

            Lost.ForgetDurably(progress.Group);
        }
    }
}
