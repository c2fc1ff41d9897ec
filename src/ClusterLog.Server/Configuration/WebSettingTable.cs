namespace ClusterLog.Server.Configuration;

/// <summary>The settings of the HTTP API and the web console.</summary>
internal static class WebSettingTable
{
    public static IEnumerable<Setting> All() =>
    [
        Setting.Choice("Web.Mode", "--web", "Api serves the HTTP API on the HTTP port. Console serves the API and the web console.",
            o => o.Broker.Web.Mode, (o, v) => o.Broker.Web.Mode = v),
        Setting.Text("Web.AllowedHosts", null,
            "Comma-separated host names of the API, the console, RabbitMQ's management API and, for callers without "
            + "a login, the schema registry and GET requests to the AWS port, such as *.example.com. "
            + "IP addresses, localhost and the advertised host are always allowed.",
            o => o.Web.AllowedHosts, (o, v) => o.Web.AllowedHosts = v),
        Setting.Text("Web.TrustedProxies", null,
            "Proxies whose X-Forwarded-For header gives the caller's address, on every listener that speaks HTTP.",
            o => o.Web.TrustedProxies, (o, v) => o.Web.TrustedProxies = v),
        Setting.Number("Web.ClientsMax", null, "Maximum callers that the API and console serve at once. Further ones get 429.",
            o => o.Web.ClientsMax, (o, v) => o.Web.ClientsMax = v),
        Setting.SmallBytes("Web.BodyBytesMax", "Maximum size of a request body. Larger ones get 413.",
            o => o.Web.BodyBytesMax, (o, v) => o.Web.BodyBytesMax = v),
        Setting.Time("Web.SessionLifetime", null, "How long a login to the console or API lasts.",
            o => o.Web.SessionLifetime, (o, v) => o.Web.SessionLifetime = v),
        Setting.Time("Web.RequestTimeout", null, "How long the API and console retry while brokers are unavailable.",
            o => o.Web.RequestTimeout, (o, v) => o.Web.RequestTimeout = v),
    ];
}
