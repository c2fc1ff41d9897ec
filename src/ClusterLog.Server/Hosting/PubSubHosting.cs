using ClusterLog.Broker.Hosting.Options;
using ClusterLog.PubSub;
using ClusterLog.PubSub.Calls;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Server.Hosting;

/// <summary>Adds the Google Pub/Sub gateway. Only lambdas name its assembly, so it does not load when off.</summary>
internal static class PubSubHosting
{
    public static void AddTo(BrokerOptions options)
    {
        if (options.PubSub.Listen is null)
        {
            return;
        }

        options.AddHttpServices += static services =>
            PubSubSetup.AddServices(services.AddSingleton<IPubSubHost, PubSubHost>());
        options.PubSub.RequestHandler = static services => PubSubSetup.CreateHandler(services);
    }
}
