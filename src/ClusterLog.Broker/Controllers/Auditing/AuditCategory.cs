namespace ClusterLog.Broker.Controllers.Auditing;

/// <summary>The partitions of the audit topic. Each has its own buffer and size limit, so a flood in one cannot displace the others.</summary>
internal enum AuditCategory
{
    Change = 0,
    Login = 1,

    /// <summary>Denied requests and failed logins.</summary>
    Denial = 2,
}
