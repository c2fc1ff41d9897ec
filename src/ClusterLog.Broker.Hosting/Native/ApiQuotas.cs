using ClusterLog.Broker.Services;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>Maps the native APIs to quota classes.</summary>
internal static class ApiQuotas
{
    /// <summary>Null for the APIs that run before the user is known.</summary>
    public static QuotaClass? ClassOf(ApiKey api) => ApiRegistry.Find(api)?.Quota switch
    {
        ApiQuota.None => null,
        ApiQuota.Produce => QuotaClass.Produce,

        // Its route checks the fetched bytes, because a request for ids alone returns no records.
        ApiQuota.Fetch when api == ApiKey.ReadOffsets => QuotaClass.Request,
        ApiQuota.Fetch => QuotaClass.Fetch,
        ApiQuota.Essential => QuotaClass.Essential,
        _ => QuotaClass.Request,
    };
}
