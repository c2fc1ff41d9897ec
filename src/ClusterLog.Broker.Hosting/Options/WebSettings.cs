using ClusterLog.Broker.Foundation.Options;

namespace ClusterLog.Broker.Hosting.Options;

/// <summary>The HTTP API and web console, which the hosting process adds to the HTTP port. Per broker.</summary>
internal sealed class WebSettings
{
    [Setting("Api serves the HTTP API on the HTTP port. Console serves the API and the web console.", Flag = "--web")]
    public WebMode Mode { get; set; }

    [Setting("Comma-separated host names of the API, the console, RabbitMQ's management API and, for callers without "
        + "a login, the schema registry and GET requests to the AWS port, such as *.example.com. IP addresses, "
        + "localhost and the advertised host are always allowed.")]
    public string AllowedHosts { get; set; } = string.Empty;

    [Setting("Proxies whose X-Forwarded-For header gives the caller's address, on every listener that speaks HTTP.")]
    public string TrustedProxies { get; set; } = string.Empty;

    [Setting("Maximum callers that the API and console serve at once. Further ones get 429.", Min = "1", Max = "4,096")]
    public int ClientsMax { get; set; } = 64;

    [Setting("Maximum size of a request body. Larger ones get 413.", Min = "1 KiB", Max = "64 MiB")]
    public int BodyBytesMax { get; set; } = 4 << 20;

    [Setting("How long a login to the console or API lasts.", Min = "1 min", Max = "720 h")]
    public TimeSpan SessionLifetime { get; set; } = TimeSpan.FromHours(12);

    [Setting("How long the API and console retry while brokers are unavailable.", Min = "1 s", Max = "5 min")]
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(15);
}
