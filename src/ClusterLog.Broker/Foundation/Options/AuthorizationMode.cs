namespace ClusterLog.Broker.Foundation.Options;

/// <summary>What happens to a request that no ACL allows.</summary>
internal enum AuthorizationMode
{
    /// <summary>It is served.</summary>
    Off,

    /// <summary>It is served and logged.</summary>
    Audit,

    /// <summary>It fails with AccessDenied.</summary>
    Enforce,
}

internal sealed class AuthorizationOptions
{
    [Setting("Enforce denies what no ACL allows. Audit only logs it.")]
    public AuthorizationMode Mode { get; set; }

    [Setting("What /metrics shows only to a login with Describe on the cluster. With tenants, in Enforce mode, others "
        + "get pseudonyms for the names of tenants and their resources.")]
    public MetricsProtection ProtectMetrics { get; set; } = MetricsProtection.Tenants;
}
