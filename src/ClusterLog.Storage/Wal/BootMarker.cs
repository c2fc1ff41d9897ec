using ClusterLog.Storage.Directories;
using ClusterLog.Storage.Disk;

namespace ClusterLog.Storage.Wal;

/// <summary>Writes the <see cref="BootFile"/> before the first unsynced block, and again at a clean shutdown.</summary>
internal sealed class BootMarker(IStorageDisk disk)
{
    private bool _isBootSaved = BootFile.IsOfThisBoot(disk);

    // Never before the first head is durable, which holds the terms that recovery has raised, of groups that may have lost
    // something: else a crash in between would forget both the terms and the suspicion.
    public bool TrySaveBoot()
    {
        try
        {
            if (!_isBootSaved)
            {
                BootFile.Save(disk, isClean: false);
            }

            return _isBootSaved = true;
        }
        catch (DiskFullException)
        {
            // Until there is room everything is synced first.
            return false;
        }
    }

    /// <summary>Records that every block is synced.</summary>
    public void MarkClean()
    {
        if (_isBootSaved)
        {
            BootFile.Save(disk, isClean: true);
        }
    }
}
