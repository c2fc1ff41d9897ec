namespace ClusterLog.Storage.Disk;

/// <summary>Classifies .NET's file errors. Their HResult is the errno on Unix; on Windows its low 16 bits are the Win32 error.</summary>
internal static class FileErrors
{
    private const int LinuxWouldBlock = 11;
    private const int MacWouldBlock = 35;
    private const int MacQuotaExceeded = 69;
    private const int WindowsSharingViolation = 32;
    private const int WindowsHandleDiskFull = 39;
    private const int WindowsDiskFull = 112;
    private const int WindowsQuotaExceeded = 1295;

    public static bool IsDiskFull(IOException error) => OperatingSystem.IsWindows()
        ? (error.HResult & 0xFFFF) is WindowsHandleDiskFull or WindowsDiskFull or WindowsQuotaExceeded
        : error.HResult == PosixFile.NoSpace || error.HResult == (OperatingSystem.IsLinux() ? PosixFile.QuotaExceeded : MacQuotaExceeded);

    /// <summary>Whether another handle's lock or share mode caused the error.</summary>
    public static bool IsLocked(IOException error) => OperatingSystem.IsWindows()
        ? (error.HResult & 0xFFFF) == WindowsSharingViolation
        : error.HResult == (OperatingSystem.IsLinux() ? LinuxWouldBlock : MacWouldBlock);

    /// <summary>Returns the exception that storage expects in place of this one, or null if it needs no translation.</summary>
    public static IOException? Translate(Exception error, string path) => error switch
    {
        DirectoryNotFoundException => new FileNotFoundException(error.Message, path, error),
        IOException failure when IsDiskFull(failure) => new DiskFullException(error.Message),

        // .NET reports EFBIG as an argument out of range.
        UnauthorizedAccessException or ArgumentOutOfRangeException => new IOException($"{path}: {error.Message}", error),
        _ => null,
    };
}
