using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Web;
using ClusterLog.Web.Operations;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Server.Hosting;

/// <summary>Adds the HTTP API and console to a broker.</summary>
internal static class WebHosting
{
    public static void AddTo(BrokerOptions options)
    {
        if (options.Web.Mode != WebMode.Off)
        {
            // Only the lambdas name the web assemblies, which therefore do not load while the mode is off.
            options.AddHttpServices += services => WebSetup.AddServices(services.AddSingleton<ILocalBroker, LocalBroker>(), ToWebOptions(options));
            options.MapHttp = static application => WebSetup.Map(application);
        }
    }

    public static string UrlOf(BrokerOptions options) => $"{(options.Tls.HttpMode == TlsMode.Off ? "http" : "https")}://{options.HttpListen}";

    /// <summary>The names that the Host header of a request to a listener may have.</summary>
    public static string[] AllowedHostsOf(BrokerOptions options, ListenAddress listener) =>
    [
        "localhost", listener.Host, (options.ClientAdvertised ?? options.ClientListen).Host,
        .. options.Web.AllowedHosts.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries),
    ];

    private static WebOptions ToWebOptions(BrokerOptions options) => new(GatewayHosting.ToGatewayOptions(options))
    {
        Section = "Web",
        TopicSettings = TopicDescriptors.Table.Describe(TopicSetting.SummaryOf),
        QueueSettings = SubscriptionDescriptors.Table.Describe(SubscriptionSetting.SummaryOf),
        Producer = ("http", TimeSpan.FromMilliseconds(2)),
        CookieSuffix = $"{options.BrokerId}-{options.HttpListen.Port}",
        Authorization = Enum.Parse<AclMode>($"{options.Authorization.Mode}"),
        HasConsole = options.Web.Mode == WebMode.Console,
        AllowedHosts = AllowedHostsOf(options, options.HttpListen),
        ConnectionsMax = options.Limits.HttpConnectionsMax * 3 / 4,
        ClientsMax = options.Web.ClientsMax,
        BodyBytesMax = options.Web.BodyBytesMax,
        SessionLifetime = options.Web.SessionLifetime,
        RequestTimeout = options.Web.RequestTimeout,
    };
}
