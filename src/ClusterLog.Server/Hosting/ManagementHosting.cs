using ClusterLog.Amqp.Management;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Raft;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Server.Hosting;

/// <summary>Adds RabbitMQ's management API to a broker. Only the lambdas name its assembly.</summary>
internal static class ManagementHosting
{
    public static void AddTo(BrokerOptions options)
    {
        // The console calls it too, so it exists without its listener.
        var listen = options.Amqp.Management.Listen ?? options.HttpListen;

        options.AddHttpServices += services => ManagementSetup.AddServices(services, provider => new(
            options.BrokerId,
            options.ClusterName,
            WebHosting.AllowedHostsOf(options, listen),
            ListenersOf(options),
            () => FindFullDisks(provider.GetRequiredService<GatewayAccess>().Services)));
        options.Amqp.Management.RequestHandler = static services => ManagementSetup.CreateHandler(services);
    }

    private static (string Protocol, string Host, int Port)[] ListenersOf(BrokerOptions options)
    {
        return [.. Of(options.Amqp, "amqp", "amqp/ssl"), .. Of(options.Amqp.Management, "http", "https")];

        IEnumerable<(string, string, int)> Of(ListenerOptions listener, string plain, string tls) =>
            from address in listener.Addresses
            from protocol in options.Tls.ClientMode switch
            {
                TlsMode.Off => [plain],
                TlsMode.Required => [tls],
                _ => new[] { plain, tls },
            }
            select (protocol, address.Host, address.Port);
    }

    private static int[] FindFullDisks(ClientServices services) =>
    [
        .. services.Metadata.Snapshot.Brokers.Keys.Order().Where(id => id == services.Options.BrokerId
            ? services.Storage.Engines.Any(static engine => engine is { Failure: null, Space: not DiskSpace.Ok })
            : services.Shards.Services.PeerDisks.IsFull(new ReplicaId(id))),
    ];
}
