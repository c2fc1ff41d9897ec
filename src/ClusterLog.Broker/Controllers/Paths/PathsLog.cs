using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Paths;

/// <summary>Log messages about the network paths between brokers: ids 5940 to 5949.</summary>
internal static partial class PathsLog
{
    [LoggerMessage(5940, LogLevel.Warning, "Moving leadership to other brokers, because {Path}")]
    public static partial void PathBroken(this ILogger logger, BrokenPath path);

    [LoggerMessage(5941, LogLevel.Information, "This broker can reach broker {Broker} again")]
    public static partial void PathRestored(this ILogger logger, int broker);

    [LoggerMessage(5942, LogLevel.Warning, "This broker gives up its leaderships, because {Reason}")]
    public static partial void LinksSlow(this ILogger logger, string reason);

    [LoggerMessage(5943, LogLevel.Information, "This broker leads again: its links are no longer slower than others")]
    public static partial void LinksRecovered(this ILogger logger);
}
