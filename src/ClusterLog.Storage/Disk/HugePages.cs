using System.Runtime.InteropServices;

namespace ClusterLog.Storage.Disk;

/// <summary>
/// Transparent huge pages. A write past the page cache hands the device a list of the pieces of physical memory that it is in: 256
/// for a megabyte of ordinary pages, one for a huge page. Virtual disks take a third more of the latter (docs/performance.md).
/// </summary>
internal static unsafe partial class HugePages
{
    /// <summary>Bytes of one, on x64 and on Arm64 with pages of 4 KiB.</summary>
    public const int PageBytes = 2 << 20;

    private const int HugePageAdvice = 14;

    /// <summary>Asks for them, for whole ones that nobody has touched yet. Advice: whether it is taken changes nothing but time.</summary>
    public static void Advise(void* start, int bytes)
    {
        if (OperatingSystem.IsLinux())
        {
            _ = MadviseCall(start, (nuint)bytes, HugePageAdvice);
        }
    }

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int MadviseCall(void* start, nuint bytes, int advice);
}
