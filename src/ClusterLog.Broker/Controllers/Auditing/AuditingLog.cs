using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Auditing;

/// <summary>Log messages of the audit trail: ids 4860 to 4869.</summary>
internal static partial class AuditingLog
{
    [LoggerMessage(4860, LogLevel.Information, "Audit: {Summary}")]
    public static partial void Audited(
        this ILogger logger,
        string summary,
        string Action,
        string Resource,
        string Principal,
        string Host,
        string Outcome,
        long Count,
        string Detail);

    [LoggerMessage(4861, LogLevel.Warning, "Audit events cannot be written to their topic and are buffered: {Reason}")]
    public static partial void AuditDelayed(this ILogger logger, string reason);
}
