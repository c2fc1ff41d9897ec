using System.Collections.Concurrent;
using ClusterLog.Raft;
using ClusterLog.Storage.Segments;
using ClusterLog.Storage.Wal;

namespace ClusterLog.Storage;

/// <summary>
/// The <see cref="GroupProgress"/> of each group of a data directory. Of a group whose files are deleted only the id is kept, so that
/// its log is not opened again by mistake. Thread safe.
/// </summary>
internal sealed class ProgressTable
{
    // Null stands for a group that was removed, and whose files are gone.
    private readonly ConcurrentDictionary<GroupId, GroupProgress?> _groups = new();

    /// <summary>All that may have files. Gone through in place, and not as a copy: the segment writer may look after each write.</summary>
    public IEnumerable<GroupProgress> All => _groups.Select(static item => item.Value).OfType<GroupProgress>();

    /// <summary>That of a group that may have files; null of any other.</summary>
    public GroupProgress? Find(GroupId group) => _groups.GetValueOrDefault(group);

    /// <summary>That of any group: blank where it is new, and where its files are deleted one that says no more than that.</summary>
    public GroupProgress Of(GroupId group) => _groups.GetOrAdd(group, Blank) ?? Deleted(group);

    /// <summary>Whether the group was removed, and has not come back.</summary>
    public bool IsRemoved(GroupId group) => _groups.TryGetValue(group, out var progress) && progress is null or { Removed: true };

    /// <summary>Takes that of a group that was found on disk.</summary>
    public void Add(GroupProgress progress) => _groups[progress.Group] = progress;

    /// <summary>A blank one for a group that comes back as another.</summary>
    public GroupProgress Renew(GroupId group) => _groups[group] = Blank(group);

    /// <summary>Lets go of one whose files are deleted; whoever still reads by it keeps it as it is. Does nothing if the group is back already.</summary>
    public void Forget(GroupProgress progress) => _groups.TryUpdate(progress.Group, null, progress);

    private static GroupProgress Blank(GroupId group) => new(group, new SegmentList(group, default), []);

    private static GroupProgress Deleted(GroupId group)
    {
        var progress = Blank(group);
        progress.Removed = true;
        progress.OnFolderDeleted();
        return progress;
    }
}
