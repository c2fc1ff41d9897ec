using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ClusterLog.Storage.Disk;

/// <summary>
/// Checked fsync for Linux, macOS and Windows. .NET's flush-to-disk calls return normally when fsync fails on Linux, and cannot sync a
/// directory. The client compiles this file too.
/// </summary>
/// <remarks>
/// Never retry after an <see cref="IOException"/>: the kernel may have marked the pages clean, so a second fsync succeeds without writing
/// them. Discard the data or write it again.
/// </remarks>
internal static partial class DiskSync
{
    private const int Interrupted = 4;
    private const int InvalidArgument = 22;
    private const int InappropriateIoctl = 25;
    private const int MacNotSupported = 45;
    private const int MacFullSync = 51;

    private static int ReadOnlyCloseOnExec => OperatingSystem.IsLinux() ? 0x80000 : OperatingSystem.IsMacOS() ? 0x1000000 : 0;

    /// <summary>Makes a file's content durable. The path is used in the error message.</summary>
    public static void SyncFile(SafeFileHandle file, string path)
    {
        while (!TrySync(file))
        {
            ThrowUnlessInterrupted("fsync", path);
        }
    }

    /// <summary>Makes a directory's entries durable. Does nothing on Windows, where the file system journals them.</summary>
    public static void SyncDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        int descriptor;
        while ((descriptor = Open(path, ReadOnlyCloseOnExec)) < 0)
        {
            ThrowUnlessInterrupted("open", path);
        }

        using var directory = new SafeFileHandle(descriptor, ownsHandle: true);
        SyncFile(directory, path);
    }

    /// <summary>Creates a directory and its missing parents durably.</summary>
    public static void CreateDirectory(string fullPath)
    {
        var parents = new List<string>();
        for (var path = fullPath; !Directory.Exists(path) && Path.GetDirectoryName(path) is { } parent; path = parent)
        {
            parents.Add(parent);
        }

        Directory.CreateDirectory(fullPath);
        parents.ForEach(SyncDirectory);
    }

    private static bool TrySync(SafeFileHandle file)
    {
        if (OperatingSystem.IsWindows())
        {
            return FlushFileBuffers(file) != 0;
        }

        if (!OperatingSystem.IsMacOS())
        {
            return Fsync(file) == 0;
        }

        // On macOS only F_FULLFSYNC flushes the drive's cache. Fall back if the file system lacks it, but not after an I/O error.
        return Fcntl(file, MacFullSync) != -1
            || (Marshal.GetLastPInvokeError() is MacNotSupported or InappropriateIoctl or InvalidArgument && Fsync(file) == 0);
    }

    private static void ThrowUnlessInterrupted(string call, string path)
    {
        const int NoSuchFile = 2;
        var error = Marshal.GetLastPInvokeError();
        if (error != Interrupted || OperatingSystem.IsWindows())
        {
            var message = $"{call} {path} failed with error {error}: {Marshal.GetPInvokeErrorMessage(error)}";
            throw error == NoSuchFile ? new FileNotFoundException(message, path) : new IOException(message, error);
        }
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Fsync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Fcntl(SafeFileHandle file, int command);

    [LibraryImport("kernel32", SetLastError = true)]
    private static partial int FlushFileBuffers(SafeFileHandle file);
}
