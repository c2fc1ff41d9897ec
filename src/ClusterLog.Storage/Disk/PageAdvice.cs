using System.Runtime.InteropServices;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Storage.Disk;

/// <summary>What Linux is told about pages of memory (<c>madvise</c>); other systems are told nothing. Safe to use from any thread.</summary>
internal static unsafe partial class PageAdvice
{
    /// <summary>Bytes of a transparent huge page, on x64 and on Arm64 with pages of 4 KiB.</summary>
    public const int HugePageBytes = 2 << 20;

    private const int DontNeed = 4;
    private const int HugePage = 14;
    private const int NoHugePage = 15;

    /// <summary>Asks for huge pages, for whole ones that nobody has touched yet. Whether it is taken changes nothing but time.</summary>
    /// <remarks>
    /// A write past the page cache hands the device a list of the pieces of physical memory that it is in: 256 for a megabyte of
    /// ordinary pages, one for a huge page. Virtual disks take a third more of the latter (docs/internals/profiling.md). And whoever
    /// streams through memory has the processor look up one page in place of 512, which is dear in a virtual machine.
    /// </remarks>
    public static void UseHuge(void* start, int bytes) => AdviseSize(start, bytes, HugePage);

    /// <summary>Asks for ordinary pages, whatever was asked for these addresses before.</summary>
    public static void UseSmall(void* start, int bytes) => AdviseSize(start, bytes, NoHugePage);

    /// <summary>The whole pages within these bytes take no memory, and hold anything, until they are written.</summary>
    public static void Release(void* start, int bytes)
    {
        var page = (nuint)Environment.SystemPageSize;
        Advise(((nuint)start + page - 1) / page * page, ((nuint)start + (nuint)bytes) / page * page, DontNeed);
    }

    private static void AdviseSize(void* start, int bytes, int advice)
    {
        if (bytes >= HugePageBytes)
        {
            Advise((nuint)start & ~((nuint)Environment.SystemPageSize - 1), (nuint)start + (nuint)bytes, advice);
        }
    }

    private static void Advise(nuint first, nuint end, int advice)
    {
        if (!PortableIo.IsSelected && first < end)
        {
            _ = MadviseCall(first, end - first, advice);
        }
    }

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int MadviseCall(nuint start, nuint bytes, int advice);
}
