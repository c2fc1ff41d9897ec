using System.Runtime.InteropServices;

namespace ClusterLog.Storage.Disk;

/// <summary>Tells a folder from its copies, even from those that keep its path and its modification times.</summary>
internal static partial class FolderIdentity
{
    private const int WorkingDirectory = -100;
    private const uint InodeMask = 0x100;
    private const uint BirthTimeMask = 0x800;

    // Of d_name in struct dirent, after the inode number, the offset, the length and the type.
    private static readonly int NameOffset = (2 * nint.Size) + 3;

    /// <summary>
    /// The creation time, or the inode number where the file system has none. Some network file systems renumber their
    /// inodes at each mount, so the time is preferred.
    /// </summary>
    /// <exception cref="IOException">Neither is available.</exception>
    public static long Of(string path)
    {
        if (!OperatingSystem.IsLinux())
        {
            return Directory.GetCreationTimeUtc(path).Ticks;
        }

        // On Linux, .NET reports the last change as the creation time.
        try
        {
            if (Statx(WorkingDirectory, path, flags: 0, InodeMask | BirthTimeMask, out var status) != 0)
            {
                // An old kernel, or a seccomp profile.
                return ReadInode(path);
            }

            var hasBirthTime = (status.Mask & BirthTimeMask) != 0 && status.BirthSeconds != 0;
            return hasBirthTime ? (status.BirthSeconds * 1_000_000_000) + status.BirthNanoseconds : status.Inode;
        }
        catch (EntryPointNotFoundException)
        {
            // glibc before 2.28, or musl before 1.2.5.
            return ReadInode(path);
        }
    }

    /// <summary>The device number of the folder's file system, as MAJOR:MINOR; null if it is not known.</summary>
    public static string? DeviceOf(string path)
    {
        try
        {
            if (OperatingSystem.IsLinux() && Statx(WorkingDirectory, path, flags: 0, InodeMask, out var status) == 0)
            {
                return $"{status.DeviceMajor}:{status.DeviceMinor}";
            }

            return null;
        }
        catch (EntryPointNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Reads the folder's "." entry, because glibc before 2.33 does not export stat. Linux only.</summary>
    public static long ReadInode(string path)
    {
        var folder = OpenDirectory(path);
        if (folder == 0)
        {
            throw new IOException($"Cannot open {path}: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        try
        {
            for (var entry = ReadDirectory(folder); entry != 0; entry = ReadDirectory(folder))
            {
                if (Marshal.PtrToStringUTF8(entry + NameOffset) == ".")
                {
                    return Marshal.ReadIntPtr(entry);
                }
            }
        }
        finally
        {
            _ = CloseDirectory(folder);
        }

        throw new IOException($"Tiered storage needs the inode number of {path}. Allow the statx system call.");
    }

    [LibraryImport("libc", EntryPoint = "opendir", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial nint OpenDirectory(string path);

    [LibraryImport("libc", EntryPoint = "readdir")]
    private static partial nint ReadDirectory(nint folder);

    [LibraryImport("libc", EntryPoint = "closedir")]
    private static partial int CloseDirectory(nint folder);

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int directory, string path, int flags, uint mask, out Status status);

    /// <summary>struct statx, which is the same on all architectures.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private readonly record struct Status(
        [field: FieldOffset(0)] uint Mask,
        [field: FieldOffset(32)] long Inode,
        [field: FieldOffset(80)] long BirthSeconds,
        [field: FieldOffset(88)] uint BirthNanoseconds,
        [field: FieldOffset(136)] uint DeviceMajor,
        [field: FieldOffset(140)] uint DeviceMinor);
}
