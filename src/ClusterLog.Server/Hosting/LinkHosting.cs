using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Links;

namespace ClusterLog.Server.Hosting;

/// <summary>Lets a broker run links. Only the lambda names the engine, so it loads with the first link.</summary>
internal static class LinkHosting
{
    public static void AddTo(BrokerOptions options) =>
        LinkHost.AddTo(options, static (services, loggers) => new LinkEngine(services, loggers));
}
