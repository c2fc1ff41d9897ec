using ClusterLog.Gateways;

namespace ClusterLog.Web.Safety;

/// <summary>Middleware that keeps other web pages from using the API or console through a user's browser.</summary>
internal sealed class BrowserGuard(RequestDelegate next, WebOptions options)
{
    // MudBlazor positions and themes its components with inline styles.
    private const string Policy = "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; "
        + "font-src 'self'; connect-src 'self'; base-uri 'self'; form-action 'self'; frame-ancestors 'none'";

    public Task InvokeAsync(HttpContext context)
    {
        var (request, headers) = (context.Request, context.Response.Headers);
        headers.ContentSecurityPolicy = Policy;
        headers.XContentTypeOptions = "nosniff";
        headers.XFrameOptions = "DENY";
        headers["Referrer-Policy"] = "same-origin";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        if (BrowserRules.FindHostRefusal(request, options.AllowedHosts) is { } refusal)
        {
            throw Forbidden(refusal);
        }

        return IsSameOrigin(request) ? next(context) : throw Forbidden("Requests from other web sites are not allowed.");
    }

    private static BadHttpRequestException Forbidden(string message) => new(message, StatusCodes.Status403Forbidden);

    // Browsers send Origin with every WebSocket and every method but GET and HEAD. Other sites may only link to console pages.
    private static bool IsSameOrigin(HttpRequest request)
    {
        var headers = request.Headers;
        if (headers.Origin.Count > 0 && !HasOrigin("https") && (request.IsHttps || !HasOrigin("http")))
        {
            return false;
        }

        return $"{headers["Sec-Fetch-Site"]}" is "" or "same-origin" or "none"
            || (HttpMethods.IsGet(request.Method) && headers["Sec-Fetch-Dest"] == "document" && !request.Path.StartsWithSegments("/api"));

        bool HasOrigin(string scheme) => string.Equals(headers.Origin, $"{scheme}://{headers.Host}", StringComparison.OrdinalIgnoreCase);
    }
}
