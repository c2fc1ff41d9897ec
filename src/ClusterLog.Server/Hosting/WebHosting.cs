using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Web;
using ClusterLog.Web.Sessions;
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

    private static WebOptions ToWebOptions(BrokerOptions options) => new()
    {
        BrokerId = options.BrokerId,
        CookieSuffix = $"{options.BrokerId}-{options.HttpListen.Port}",
        HasConsole = options.Web.Mode == WebMode.Console,
        AcceptsLogin = options.Authentication.Mode != AuthenticationMode.Off,
        RequiresLogin = options.Authentication.Mode == AuthenticationMode.Required,
        AcceptsTokens = options.Tls.ClientMode != TlsMode.Off && options.Authentication.Oidc.Issuer.Length > 0,
        Tls = options.Tls.ClientMode == TlsMode.Off ? new() : new() { Enabled = true, CaFile = options.Tls.CaFile is { Length: > 0 } ca ? ca : null },
        AllowedHosts =
        [
            "localhost", options.HttpListen.Host, (options.ClientAdvertised ?? options.ClientListen).Host,
            .. options.Web.AllowedHosts.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries),
        ],
        ConnectionsMax = options.Limits.HttpConnectionsMax * 3 / 4,
        ClientsMax = options.Web.ClientsMax,
        BodyBytesMax = options.Web.BodyBytesMax,
        SessionLifetime = options.Web.SessionLifetime,
        RequestTimeout = options.Web.RequestTimeout,
    };
}
