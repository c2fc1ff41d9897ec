using System.Runtime.InteropServices;

namespace ClusterLog.Server;

/// <summary>The heap of the C library, from which the runtime's compiler and collector take their working memory.</summary>
internal static partial class NativeHeap
{
    // M_MMAP_THRESHOLD of mallopt(3): from this size on a block is mapped by itself.
    private const int MapThreshold = -3;

    // By measurement: at twice as much, with which glibc begins, the arenas grow all the same (docs/internals/profiling.md).
    private const int MapThresholdBytes = 64 << 10;

    /// <summary>
    /// Has what is freed there go back to the system. Left alone, glibc keeps megabytes of it in each of its arenas.
    /// Does nothing with other C libraries, or where the operator has set the threshold.
    /// </summary>
    public static void KeepSmall()
    {
        if (!OperatingSystem.IsLinux() || Environment.GetEnvironmentVariable("MALLOC_MMAP_THRESHOLD_") is not null)
        {
            return;
        }

        try
        {
            _ = SetOption(MapThreshold, MapThresholdBytes);
        }
        catch (EntryPointNotFoundException)
        {
            // This is musl, which has no such thresholds.
        }
    }

    [LibraryImport("libc", EntryPoint = "mallopt")]
    private static partial int SetOption(int option, int value);
}
