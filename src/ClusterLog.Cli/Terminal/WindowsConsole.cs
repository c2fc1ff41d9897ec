using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace ClusterLog.Cli.Terminal;

/// <summary>Makes a Windows console accept what the CLI writes: UTF-8 and ANSI escape sequences.</summary>
[SupportedOSPlatform("windows")]
internal static partial class WindowsConsole
{
    private const int StandardOutput = -11;
    private const int StandardError = -12;
    private const uint VirtualTerminalProcessing = 4;
    private const uint Utf8CodePage = 65001;

    public static nint OutputHandle => GetStdHandle(StandardOutput);

    /// <summary>Call before the first use of <see cref="Console.Error"/>, which reads the code page. Does nothing without a console.</summary>
    public static void Configure()
    {
        // The shell shares the console, so its code page is restored.
        var codePage = GetConsoleOutputCP();
        if (codePage != Utf8CodePage && SetConsoleOutputCP(Utf8CodePage) != 0)
        {
            AppDomain.CurrentDomain.ProcessExit += (sender, arguments) => _ = SetConsoleOutputCP(codePage);
        }

        foreach (var handle in new[] { OutputHandle, GetStdHandle(StandardError) })
        {
            if (GetConsoleMode(handle, out var mode) != 0)
            {
                _ = SetConsoleMode(handle, mode | VirtualTerminalProcessing);
            }
        }
    }

    [LibraryImport("kernel32")]
    private static partial nint GetStdHandle(int stream);

    [LibraryImport("kernel32")]
    private static partial uint GetConsoleOutputCP();

    [LibraryImport("kernel32")]
    private static partial int SetConsoleOutputCP(uint codePage);

    [LibraryImport("kernel32")]
    private static partial int GetConsoleMode(nint handle, out uint mode);

    [LibraryImport("kernel32")]
    private static partial int SetConsoleMode(nint handle, uint mode);
}
