using System.Net;
using ClusterLog.Protocol.Text;
using Microsoft.AspNetCore.Http;

namespace ClusterLog.Gateways;

/// <summary>Recognizes requests that another web site makes through a user's browser.</summary>
internal static class BrowserRules
{
    /// <summary>Whether a page made the request. Browsers send Origin with every method but GET and HEAD.</summary>
    public static bool IsFromPage(HttpRequest request) =>
        request.Headers.Origin.Count > 0 || request.Headers["Sec-Fetch-Site"].ToString() is not ("" or "none");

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
