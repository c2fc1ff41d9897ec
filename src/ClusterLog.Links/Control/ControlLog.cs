using ClusterLog.Protocol.Links;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Links.Control;

/// <summary>Log messages of the link engine and the controllers: ids 9500 to 9529.</summary>
internal static partial class ControlLog
{
    [LoggerMessage(9500, LogLevel.Error, "Link {Link} failed on this broker and will be restarted")]
    public static partial void LinkFailed(this ILogger logger, Exception error, string link);

    [LoggerMessage(9501, LogLevel.Error, "A step of link {Link} failed unexpectedly and will be retried")]
    public static partial void StepFailed(this ILogger logger, Exception error, string link);

    [LoggerMessage(9502, LogLevel.Warning, "Link {Link} cannot follow its source: {Reason}")]
    public static partial void DiscoveryFailed(this ILogger logger, string link, string reason);

    [LoggerMessage(9503, LogLevel.Information, "Link {Link} follows its source again")]
    public static partial void DiscoveryRecovered(this ILogger logger, string link);

    [LoggerMessage(9504, LogLevel.Information, "Link {Link} created the mirror topic {Topic}")]
    public static partial void MirrorCreated(this ILogger logger, string link, string topic);

    [LoggerMessage(9505, LogLevel.Warning, "Link {Link} stopped copying {Topic} ({Reason}): {Detail}")]
    public static partial void MirrorStopped(
        this ILogger logger, string link, string topic, MirrorStopReason reason, string detail);

    [LoggerMessage(9520, LogLevel.Warning, "Link {Link} deleted the old copy {Topic} to make room for live topics")]
    public static partial void OldCopyEvicted(this ILogger logger, string link, string topic);

    [LoggerMessage(9506, LogLevel.Information, "Link {Link} promoted {Topic}")]
    public static partial void Promoted(this ILogger logger, string link, string topic);

    [LoggerMessage(
        9507,
        LogLevel.Warning,
        "Link {Link} promoted {Topic} without {Missing} known offsets of the source; later ones may be missing too")]
    public static partial void PromotedWithLoss(this ILogger logger, string link, string topic, long missing);

    [LoggerMessage(
        9508, LogLevel.Warning, "The source of link {Link} deleted {Topic}; its records are kept as an old copy")]
    public static partial void MirrorRetired(this ILogger logger, string link, string topic);
}
