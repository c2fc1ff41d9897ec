using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Redis;

/// <summary>Adds the Redis gateway to a broker that has the gateways' shared services.</summary>
internal static class RedisSetup
{
    public static ConnectionDelegate CreateHandler() => static _ => Task.CompletedTask;
}
