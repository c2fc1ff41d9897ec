using System.Runtime.InteropServices;

namespace ClusterLog.Storage.Disk;

/// <summary>The process's limit on file descriptors (RLIMIT_NOFILE), and how many of them storage uses.</summary>
internal static partial class OpenFileLimit
{
    /// <summary>Maximum segment files open for writing per data directory.</summary>
    public const int SegmentsWrittenMax = 64;

    private const int LinuxNoFile = 7;
    private const int MacNoFile = 8;
    private const int LowLimit = 4096;

    /// <summary>The soft limit, which the runtime raises to the hard limit at startup. Windows has none.</summary>
    public static int Current { get; } =
        !OperatingSystem.IsWindows() && GetLimit(OperatingSystem.IsLinux() ? LinuxNoFile : MacNoFile, out var limit) == 0
            ? (int)Math.Min(limit.Soft, int.MaxValue)
            : int.MaxValue;

    /// <summary>Maximum concurrent syncs per data directory. Each may open a directory.</summary>
    public static int SyncsMax => Current < LowLimit ? 16 : 64;

    /// <summary>Peak use per data directory, without cached segments: one group commit's segments, their syncs, the WAL and the lock.</summary>
    public static int PerDirectory => SegmentsWrittenMax + SyncsMax + 8;

    /// <summary>The number of idle segments that a broker keeps open: as configured, or fewer under a low limit.</summary>
    public static int CachedSegments(int configured) => Math.Min(configured, Math.Max(Current / 32, (Current - LowLimit) / 4));

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    private static partial int GetLimit(int resource, out ResourceLimit limit);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct ResourceLimit(nuint Soft, nuint Hard);
}
