using System.Runtime.InteropServices;
using ClusterLog.Storage.Foundation;
using Microsoft.Win32.SafeHandles;

namespace ClusterLog.Storage.Disk;

/// <summary>A data directory accessed through .NET's file API. Used as it is on macOS; <see cref="WindowsDisk"/> adds Windows' rules.</summary>
internal partial class PortableDisk(string root, WalSyncMode mode, int filesOpenMax = 0) : LocalDisk(root, mode, filesOpenMax)
{
    /// <summary>Unknown, so recovery treats every unclean stop as a possible power loss.</summary>
    public override string? BootId => null;

    protected override IStorageFile OpenFile(string full, FileUse use) => new PortableFile(
        full,
        use == FileUse.Create ? FileMode.Create : FileMode.Open,
        use == FileUse.Read ? FileAccess.Read : FileAccess.ReadWrite,
        PortableFile.ShareAll,
        syncs: Mode != WalSyncMode.None);

    protected override void RenameFile(string from, string to)
    {
        try
        {
            File.Move(from, to, overwrite: true);
        }
        catch (Exception error) when (FileErrors.Translate(error, from) is { } translated)
        {
            throw translated;
        }
    }

    protected override IStorageFile? TryLock(string full, bool writable)
    {
        const int ExclusiveNonBlocking = 2 | 4;
        var (open, access) = writable ? (FileMode.OpenOrCreate, FileAccess.ReadWrite) : (FileMode.Open, FileAccess.Read);
        try
        {
            // On Windows the share mode is the lock: it excludes writers and leaves the pid readable.
            var file = new PortableFile(full, open, access, OperatingSystem.IsWindows() ? FileShare.Read : FileShare.None, syncs: false);

            // On Unix .NET's own flock ignores most errors and can be switched off.
            if (OperatingSystem.IsWindows() || Flock(file.Handle, ExclusiveNonBlocking) == 0)
            {
                return file;
            }

            var errno = Marshal.GetLastPInvokeError();
            file.Dispose();
            throw new IOException($"flock {full} failed with error {errno}: {Marshal.GetPInvokeErrorMessage(errno)}", errno);
        }
        catch (IOException error) when (FileErrors.IsLocked(error))
        {
            return null;
        }
    }

    protected override int ReadLocked(string full, Span<byte> buffer)
    {
        if (OperatingSystem.IsWindows())
        {
            return base.ReadLocked(full, buffer);
        }

        // .NET takes a shared flock on every file that it opens, which would fail here.
        using var file = new SafeFileHandle(OpenDescriptor(full, PosixFile.ReadOnly), ownsHandle: true);
        return file.IsInvalid ? 0 : RandomAccess.Read(file, buffer, 0);
    }

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int Flock(SafeFileHandle file, int operation);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenDescriptor(string path, int flags);
}
