using System.Net;
using Microsoft.AspNetCore.Builder;
using ForwardedHeaders = Microsoft.AspNetCore.HttpOverrides.ForwardedHeaders;

namespace ClusterLog.Broker.Hosting.Http;

/// <summary>Takes the address of an HTTP caller behind Web.TrustedProxies from X-Forwarded-For.</summary>
internal static class TrustedProxies
{
    /// <summary>Call it before any other middleware.</summary>
    public static void Use(IApplicationBuilder application, string setting)
    {
        // With no known network, the middleware would trust everyone.
        if (Parse(setting) is not { Count: > 0 } networks)
        {
            return;
        }

        // It reads from the right, up to the first address that is not trusted. Its defaults trust loopback.
        var options = new ForwardedHeadersOptions
        {
            ForwardedHeaders = ForwardedHeaders.XForwardedFor,
            ForwardLimit = null,
        };
        options.KnownProxies.Clear();
        options.KnownIPNetworks.Clear();
        networks.ForEach(options.KnownIPNetworks.Add);
        application.UseForwardedHeaders(options);
    }

    /// <summary>Null if an item is neither an address nor a network.</summary>
    public static List<IPNetwork>? Parse(string setting)
    {
        var networks = new List<IPNetwork>();
        foreach (var item in setting.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            var bits = item.Contains(':') ? 128 : 32;
            if (!IPNetwork.TryParse(item.Contains('/') ? item : $"{item}/{bits}", out var network))
            {
                return null;
            }

            networks.Add(network);
        }

        return networks;
    }
}
