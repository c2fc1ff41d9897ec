using System.Diagnostics.CodeAnalysis;
using ClusterLog.Raft;
using ClusterLog.Storage.Disk;

namespace ClusterLog.Storage.Flushing;

/// <content>
/// What frees room while the head of the queue waits for some: removals, and starts behind which segments go. They pass
/// entries and checkpoints, of their own group too, the head's as well: those of a group that is removed are not written
/// any more, a start at an index that segments hold leaves nothing out of what comes behind, and an installed snapshot
/// replaces all that waits before it. Sealing and replacing a segment pass too, since they concern only what is already
/// written. They do not pass what else waits of their group.
/// </content>
internal sealed partial class SegmentWriter
{
    private readonly HashSet<GroupId> _notPassed = [];

    // Does one of them; false when there is none, or no room even for that.
    private bool FreeRoom()
    {
        if (!TryFindPassing(out var passing))
        {
            return false;
        }

        try
        {
            Do(passing.Value);
        }
        catch (DiskFullException error)
        {
            var group = passing.Value.Progress.Group;
            SegmentLog.DiskFull(_logger, error, group, _options.NameOf(group));
            return false;
        }

        Complete(passing);
        return true;
    }

    private bool TryFindPassing([NotNullWhen(true)] out LinkedListNode<SegmentWrite>? passing)
    {
        lock (_gate)
        {
            _notPassed.Clear();
            for (passing = _queue.First; passing is not null; passing = passing.Next)
            {
                var write = passing.ValueRef;
                if (passing.Previous is not null && Frees(write) && !_notPassed.Contains(write.Progress.Group))
                {
                    return true;
                }

                if (write.Entries is null && write.Snapshot is null)
                {
                    _notPassed.Add(write.Progress.Group);
                }
            }

            return false;
        }
    }

    private static bool Frees(in SegmentWrite write) =>
        write.IsRemoval
        || write.EndsSegment
        || write.Replacement is not null
        || write.Installed is not null
        || (write.Start is { } start && start.Index <= write.Progress.Segments.LastIndex);
}
