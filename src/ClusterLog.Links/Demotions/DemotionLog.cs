using Microsoft.Extensions.Logging;

namespace ClusterLog.Links.Demotions;

/// <summary>Log messages about fencing a source: ids 9528 and 9529.</summary>
internal static partial class DemotionLog
{
    [LoggerMessage(9528, LogLevel.Information, "Link {Link} demoted {Topic} at its source")]
    public static partial void Demoted(this ILogger logger, string link, string topic);

    [LoggerMessage(9529, LogLevel.Warning, "Link {Link} cannot fence its source, and keeps trying: {Reason}")]
    public static partial void DemotionFailed(this ILogger logger, string link, string reason);
}
