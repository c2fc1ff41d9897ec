using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Redis;

namespace ClusterLog.Server.Hosting;

/// <summary>Adds the Redis gateway. Only lambdas name its assembly, so it does not load when off.</summary>
internal static class RedisHosting
{
    public static void AddTo(BrokerOptions options)
    {
        if (options.Redis.Listen is null)
        {
            return;
        }

        options.AddHttpServices +=
            services => RedisSetup.AddServices(services, new(options.Limits.BytesBufferedMax / 4));
        options.Redis.ConnectionHandler = static services => RedisSetup.CreateHandler(services);
    }
}
