namespace ClusterLog.Chaos.Network;

/// <summary>Finds the process behind a loopback connection in Linux's /proc, because TLS hides the id that a broker sends.</summary>
internal static class SocketOwner
{
    private const int InodeColumn = 9;

    // A dual-mode socket is listed under IPv6 even when it connects to an IPv4 address.
    private static readonly string[] Tables = ["/proc/net/tcp", "/proc/net/tcp6"];

    /// <summary>Returns the broker whose process holds the connection, or null if it has closed it.</summary>
    public static int? Find(int fromPort, int toPort, IEnumerable<(int Broker, int? Process)> candidates)
    {
        var (from, to) = ($"0100007F:{fromPort:X4}", $"0100007F:{toPort:X4}");
        var row = Tables.Where(File.Exists).SelectMany(File.ReadLines)
            .Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .FirstOrDefault(fields => fields[1].EndsWith(from, StringComparison.Ordinal) && fields[2].EndsWith(to, StringComparison.Ordinal));
        return row is null ? null : candidates
            .Where(each => each.Process is { } process && Holds(process, $"socket:[{row[InodeColumn]}]"))
            .Select(static each => (int?)each.Broker).FirstOrDefault();
    }

    private static bool Holds(int process, string socket)
    {
        try
        {
            return new DirectoryInfo($"/proc/{process}/fd").EnumerateFileSystemInfos().Any(file => file.LinkTarget == socket);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The process has exited.
            return false;
        }
    }
}
