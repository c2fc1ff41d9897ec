using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Auditing;

/// <summary>Log messages of the audit trail: ids 4860 to 4869.</summary>
internal static partial class AuditingLog
{
    [LoggerMessage(4860, LogLevel.Information, "Audit: {Action} {Resource} by {Principal} from {Host}: {Outcome} ({Count}x) {Detail}")]
    public static partial void Audited(
        this ILogger logger, string action, string resource, string principal, string host, string outcome, long count, string detail);

    [LoggerMessage(4861, LogLevel.Warning, "Audit events cannot be written to their topic and are buffered: {Reason}")]
    public static partial void AuditDelayed(this ILogger logger, string reason);
}
