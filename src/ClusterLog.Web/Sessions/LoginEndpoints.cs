using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Sessions;

/// <summary>The targets of the console's login and logout forms.</summary>
internal static class LoginEndpoints
{
    public const string Path = "/login";

    private const int FormBytesMax = 64 << 10;

    public static string CookieName(WebOptions options) => $"clusterlog-session-{options.CookieSuffix}";

    public static string UrlOf(string? error, string returnUrl) =>
        $"{Path}?{(error is null ? "" : $"error={error}&")}returnUrl={Uri.EscapeDataString(returnUrl)}";

    public static void Map(IEndpointRouteBuilder routes)
    {
        // The order puts them before the login page, which also matches POST.
        var forms = routes.MapGroup("").WithOrder(-1).WithMetadata(new RequestSizeLimitAttribute(FormBytesMax)).ExcludeFromDescription();
        forms.MapPost(Path, LogInAsync);
        forms.MapPost("/logout", LogOutAsync);
    }

    private static async Task<IResult> LogInAsync(HttpContext context, IAntiforgery antiforgery, SessionStore sessions, WebOptions options)
    {
        if (!await IsOwnFormAsync(context, antiforgery))
        {
            return Results.Redirect(UrlOf("expired", "/"));
        }

        var form = await context.Request.ReadFormAsync(context.RequestAborted);
        var target = form["returnUrl"] is [['/', ..] url] && RedirectHttpResult.IsLocalUrl(url) && url.All(char.IsAscii) ? url : "/";
        var (user, secret) = $"{form["token"]}".Trim() is { Length: > 0 } token ? (null, token) : ($"{form["user"]}", $"{form["password"]}");
        try
        {
            var cookie = await sessions.CreateCookieAsync(CallerIdentity.AddressOf(context), user, secret, context.RequestAborted);
            SessionOf(context)?.End();

            // Behind a proxy that ends TLS, only the origin shows HTTPS. Lax keeps links from other sites working.
            var isHttps = context.Request.IsHttps || $"{context.Request.Headers.Origin}".StartsWith("https:", StringComparison.Ordinal);
            context.Response.Cookies.Append(CookieName(options), cookie, new() { HttpOnly = true, SameSite = SameSiteMode.Lax, Secure = isHttps });
            return Results.Redirect(target);
        }
        catch (ClusterLogException error)
        {
            return Results.Redirect(UrlOf(error.Code == ErrorCode.TooManyRequests ? "throttled" : error.IsTransient ? "unavailable" : "failed", target));
        }
    }

    private static async Task<IResult> LogOutAsync(HttpContext context, IAntiforgery antiforgery, WebOptions options)
    {
        if (SessionOf(context) is { } session)
        {
            if (!await IsOwnFormAsync(context, antiforgery))
            {
                throw new BadHttpRequestException("The form has no valid antiforgery token. Reload the page and log out again.");
            }

            session.End();
            context.Response.Cookies.Delete(CookieName(options));
        }

        return Results.Redirect(Path);
    }

    private static Session? SessionOf(HttpContext context) =>
        context.User.Identity is CallerIdentity { IsAuthenticated: true } caller ? caller.Session : null;

    private static async Task<bool> IsOwnFormAsync(HttpContext context, IAntiforgery antiforgery)
    {
        try
        {
            return context.Request.HasFormContentType && await antiforgery.IsRequestValidAsync(context);
        }
        catch (AntiforgeryValidationException error)
        {
            throw new BadHttpRequestException($"The form is malformed or larger than {FormBytesMax} bytes.", error);
        }
    }
}
