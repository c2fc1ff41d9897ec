namespace ClusterLog.Broker.Services;

/// <summary>Which quotas apply to a request.</summary>
internal enum QuotaClass
{
    /// <summary>The request rate.</summary>
    Request,

    /// <summary>The request rate and produced bytes.</summary>
    Produce,

    /// <summary>The request rate and fetched bytes.</summary>
    Fetch,

    /// <summary>Never rejected, because sessions, leases or the ability to change a quota depend on it.</summary>
    Essential,
}
