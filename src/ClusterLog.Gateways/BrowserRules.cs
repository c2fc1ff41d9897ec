using System.Net;
using ClusterLog.Protocol.Text;
using Microsoft.AspNetCore.Http;

namespace ClusterLog.Gateways;

/// <summary>Recognizes requests that another web site makes through a user's browser.</summary>
internal static class BrowserRules
{
    private static readonly string[] PrivateSuffixes = [".internal", ".svc", ".svc.cluster.local"];

    /// <summary>Whether a page made the request. Browsers send Origin with every method but GET and HEAD.</summary>
    public static bool IsFromPage(HttpRequest request) =>
        request.Headers.Origin.Count > 0 || request.Headers["Sec-Fetch-Site"].ToString() is not ("" or "none");

    /// <summary>
    /// Whether the Host header has a name that no web site can own, such as a Compose service or a Kubernetes Service.
    /// </summary>
    public static bool HasPrivateHost(HttpRequest request) =>
        new HostString(request.Headers.Host.ToString()).Host.TrimEnd('.') is var host
        && (!host.Contains('.')
            || PrivateSuffixes.Any(suffix => host.EndsWith(suffix, StringComparison.OrdinalIgnoreCase)));

    /// <summary>Null if the Host header is allowed. DNS rebinding needs a name, so addresses pass.</summary>
    public static string? FindHostRefusal(HttpRequest request, IReadOnlyList<string> allowedHosts)
    {
        var header = request.Headers.Host.ToString();
        var host = new HostString(header).Host.TrimEnd('.');
        var isAllowed = IPAddress.TryParse(host, out _) || allowedHosts.Any(allowed => allowed is ['*', ..]
            ? host.EndsWith(allowed[1..], StringComparison.OrdinalIgnoreCase)
            : host.Equals(allowed, StringComparison.OrdinalIgnoreCase));
        return isAllowed
            ? null
            : $"The host '{PrintableText.Shorten(header)}' is not allowed. "
                + "Add its name to the setting Web.AllowedHosts.";
    }
}
