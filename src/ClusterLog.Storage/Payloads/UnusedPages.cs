using System.Runtime.InteropServices;

namespace ClusterLog.Storage.Payloads;

/// <summary>Gives the system back the pages of memory that stays ours, but whose content nobody needs.</summary>
internal static unsafe partial class UnusedPages
{
    private const int DontNeedAdvice = 4;

    /// <summary>The whole pages within these bytes take no memory, and hold anything, until they are written. Nothing but on Linux.</summary>
    public static void Release(void* start, int bytes)
    {
        var page = (nuint)Environment.SystemPageSize;
        var (first, end) = (((nuint)start + page - 1) / page * page, ((nuint)start + (nuint)bytes) / page * page);
        if (OperatingSystem.IsLinux() && first < end)
        {
            _ = MadviseCall(first, end - first, DontNeedAdvice);
        }
    }

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int MadviseCall(nuint start, nuint bytes, int advice);
}
