using ClusterLog.Storage.Foundation;

namespace ClusterLog.Storage.Disk;

/// <summary>A data directory on a Linux file system.</summary>
internal sealed class LinuxDisk(string root, WalSyncMode mode, int filesOpenMax = 0) : LocalDisk(root, mode, filesOpenMax)
{
    private readonly DirectPages? _pages = mode is WalSyncMode.Auto or WalSyncMode.DirectSync ? new DirectPages() : null;
    private volatile bool _directUnsupported;

    public override string? BootId { get; } = ReadBootId();

    protected override IStorageFile OpenFile(string full, FileUse use)
    {
        if (use == FileUse.WalDirect)
        {
            return OpenWal(full);
        }

        var flags = use switch
        {
            FileUse.Read => PosixFile.ReadOnly,
            FileUse.Write => PosixFile.ReadWrite,
            _ => PosixFile.ReadWrite | PosixFile.CreateFlag | PosixFile.TruncateFlag,
        };
        return new LinuxFile(full, PosixFile.Open(full, flags), Mode != WalSyncMode.None, use == FileUse.Read ? null : _pages);
    }

    protected override void RenameFile(string from, string to) => PosixFile.Rename(from, to);

    protected override IStorageFile? TryLock(string full, bool writable)
    {
        var descriptor = PosixFile.Open(full, writable ? PosixFile.ReadWrite | PosixFile.CreateFlag : PosixFile.ReadOnly);
        var file = new LinuxFile(full, descriptor, syncs: false) { HoldsLock = true };
        if (PosixFile.TryLock(descriptor, full))
        {
            return file;
        }

        file.Dispose();
        return null;
    }

    private LinuxFile OpenWal(string full)
    {
        if (Mode is WalSyncMode.Auto or WalSyncMode.DirectSync && !_directUnsupported)
        {
            var flags = PosixFile.ReadWrite | PosixFile.DirectFlag | PosixFile.DataSyncFlag;
            var descriptor = PosixFile.TryOpen(full, flags, out var error);
            if (descriptor >= 0)
            {
                return new LinuxFile(full, descriptor, syncs: false);
            }

            if (Mode == WalSyncMode.DirectSync || !PosixFile.IsUnsupported(error))
            {
                PosixFile.Close(PosixFile.Open(full, flags));
            }

            _directUnsupported = true;
        }

        return new LinuxFile(full, PosixFile.Open(full, PosixFile.ReadWrite), Mode != WalSyncMode.None);
    }

    private static string? ReadBootId()
    {
        const string path = "/proc/sys/kernel/random/boot_id";
        return File.Exists(path) ? File.ReadAllText(path).Trim() : null;
    }
}
