using System.Runtime.InteropServices;

namespace ClusterLog.Server.Tests;

/// <summary>
/// A shell starts background jobs with SIGINT ignored, and child processes inherit that. A server started by such a
/// test run would never see the signal.
/// </summary>
internal static class InterruptSignal
{
    private const int Interrupt = 2;
    private const nint Default = 0;
    private const nint Ignore = 1;

    /// <summary>Restores the default action if SIGINT is ignored. An installed handler stays.</summary>
    public static void StopIgnoring()
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        // The handler is the first field of struct sigaction, which has at most 152 bytes.
        var current = new nint[64];
        if (GetAction(Interrupt, 0, current) == 0 && current[0] == Ignore)
        {
            _ = SetHandler(Interrupt, Default);
        }
    }

    [DllImport("libc", EntryPoint = "sigaction")]
    private static extern int GetAction(int signal, nint action, [Out] nint[] previous);

    [DllImport("libc", EntryPoint = "signal")]
    private static extern nint SetHandler(int signal, nint handler);
}
