using Microsoft.Extensions.Logging;

namespace ClusterLog.Amqp.Policies;

/// <summary>What policies and the import of definitions log.</summary>
internal static partial class PolicyLog
{
    [LoggerMessage(9150, LogLevel.Warning, "Cannot apply the policies to '{Resource}'; will retry: {Reason}")]
    public static partial void PolicyNotApplied(this ILogger logger, string resource, string reason);

    [LoggerMessage(9151, LogLevel.Warning, "Import of definitions by {User}: {Note}")]
    public static partial void NotImported(this ILogger logger, string user, string note);
}
