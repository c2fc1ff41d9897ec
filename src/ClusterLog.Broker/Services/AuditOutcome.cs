namespace ClusterLog.Broker.Services;

internal enum AuditOutcome
{
    Succeeded,
    Failed,
    Denied,

    /// <summary>Allowed only because authorization is in audit mode.</summary>
    WouldDeny,
}
