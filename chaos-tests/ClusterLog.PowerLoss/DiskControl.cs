using ClusterLog.Storage.Disk;

namespace ClusterLog.PowerLoss;

/// <summary>
/// Makes a disk full, slow or broken while the broker runs, by what stands in a file (<see cref="DiskTrouble.Parse"/>). Whoever
/// writes that file replaces it whole. Thread safe.
/// </summary>
/// <param name="path">The file, which may be absent; null: nothing is ever wrong.</param>
internal sealed class DiskControl(string? path, TimeProvider time)
{
    private readonly ControlFile<DiskTrouble> _file = new(path, DiskTrouble.Parse, time);

    private DiskTrouble Trouble => _file.Value;

    /// <summary>Of so many free bytes, those that can be had.</summary>
    public long Free(long bytes) => Trouble.IsFull ? 0 : bytes;

    /// <summary>Before a file gets longer.</summary>
    /// <exception cref="DiskFullException">It cannot.</exception>
    public void Grow()
    {
        if (Trouble.IsFull)
        {
            throw new DiskFullException("There is no room on the disk, as its control says.");
        }
    }

    /// <summary>Before something is made lasting: takes its time.</summary>
    /// <exception cref="IOException">It cannot be.</exception>
    public void Sync()
    {
        var trouble = Trouble;
        if (trouble.SyncTime > TimeSpan.Zero)
        {
            Thread.Sleep(trouble.SyncTime);
        }

        if (trouble.SyncFails)
        {
            throw new IOException("Input/output error, as the disk's control says.");
        }
    }
}
