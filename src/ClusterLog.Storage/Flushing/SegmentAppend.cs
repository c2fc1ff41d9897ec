using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Segments;
using ClusterLog.Storage.Wal;

namespace ClusterLog.Storage.Flushing;

/// <summary>One write to the end of a segment, from when it is made until it is synced. One thread at a time.</summary>
/// <param name="Progress">Of the group, which knows nothing of it yet.</param>
/// <param name="Builder">The segment with it.</param>
/// <param name="Position">Where in the file it goes; 0 where it begins the segment.</param>
internal sealed record SegmentAppend(GroupProgress Progress, SegmentBuilder Builder, long Position) : IDisposable
{
    private IStorageFile? _file;

    /// <summary>The group's segments without it.</summary>
    public SegmentList Before { get; } = Progress.Segments;

    private bool IsNew => Position == 0;

    private string Folder => SegmentSnapshot.FolderOf(Progress.Group);

    public void Write(IStorageDisk disk, ReadOnlySpan<byte> bytes)
    {
        if (Before.Items.Count == 0)
        {
            disk.CreateDirectory(Folder);
        }

        _file = disk.Open(Builder.ToSnapshot().Path, IsNew ? FileUse.Create : FileUse.Write);
        if (!IsNew && _file.Length > Position)
        {
            // A torn end that recovery dropped: gone before anything stands behind it.
            _file.SetLength(Position);
        }

        _file.WriteAt(Position, bytes);
    }

    /// <summary>Makes the bytes lasting, and the names of a new folder and a new file.</summary>
    public void Sync(IStorageDisk disk)
    {
        if (Before.Items.Count == 0)
        {
            disk.SyncDirectory(StorageLayout.SegmentsFolder);
        }

        _file!.Sync();
        if (IsNew)
        {
            disk.SyncDirectory(Folder);
        }
    }

    public void Dispose() => _file?.Dispose();
}
