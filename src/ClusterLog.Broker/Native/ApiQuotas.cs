using ClusterLog.Broker.Services;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Native;

/// <summary>Maps the native APIs to quota classes.</summary>
internal static class ApiQuotas
{
    /// <summary>Null for the APIs that run before the user is known.</summary>
    public static QuotaClass? ClassOf(ApiKey api) => api switch
    {
        ApiKey.Handshake or ApiKey.Authenticate => null,
        ApiKey.Produce => QuotaClass.Produce,
        ApiKey.Fetch or ApiKey.Receive or ApiKey.Peek or ApiKey.Get or ApiKey.ExportRecords => QuotaClass.Fetch,
        ApiKey.FindCoordinator or ApiKey.GroupHeartbeat or ApiKey.CommitOffsets or ApiKey.LeaveGroup or ApiKey.AttachQueue
            or ApiKey.Settle or ApiKey.WatchMetadata or ApiKey.AlterSecurity or ApiKey.EndTransaction => QuotaClass.Essential,
        _ => QuotaClass.Request,
    };
}
