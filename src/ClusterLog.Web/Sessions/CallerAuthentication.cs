using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;
using Microsoft.AspNetCore.Components.Endpoints;
using Microsoft.AspNetCore.Http.Extensions;

namespace ClusterLog.Web.Sessions;

/// <summary>
/// Middleware that sets the user. The API takes the Authorization header or else a client certificate, and the console
/// only its cookie.
/// </summary>
internal sealed class CallerAuthentication(RequestDelegate next, WebOptions options, SessionStore sessions)
{
    public async Task InvokeAsync(HttpContext context)
    {
        var (request, isApi) = (context.Request, context.Request.Path.StartsWithSegments("/api"));
        var cookie = isApi ? null : request.Cookies[LoginEndpoints.CookieName(options)];
        var session = !options.AcceptsLogin ? Session.Anonymous
            : isApi && request.Headers.Authorization.Count > 0 ? await FromHeaderAsync(context)
            : isApi && context.Features.Get<CertificateLogin>() is { } certificate
                ? await sessions.GetAsync(CallerIdentity.AddressOf(context), certificate, context.RequestAborted)
            : cookie is not null ? sessions.FindByCookie(cookie)
            : options.RequiresLogin ? null : Session.Anonymous;
        if (session is not null)
        {
            context.Features.Get<TrackedConnection>()?.HasLogin = true;
            context.User = new(new CallerIdentity(session, CallerIdentity.AddressOf(context)));
        }
        else if (isApi || request.Path.StartsWithSegments("/_blazor")
            || request.Path.StartsWithSegments(WebOptions.DownloadRoot))
        {
            throw new ClusterLogException(ErrorCode.AuthenticationRequired, "A login is required: send Basic or Bearer credentials.");
        }
        else if (context.GetEndpoint()?.Metadata.GetMetadata<ComponentTypeMetadata>() is not null && request.Path != LoginEndpoints.Path)
        {
            context.Response.Cookies.Delete(LoginEndpoints.CookieName(options));
            context.Response.Redirect(LoginEndpoints.UrlOf(cookie is null ? null : "expired", request.GetEncodedPathAndQuery()));
            return;
        }

        await next(context);
    }

    private Task<Session> FromHeaderAsync(HttpContext context)
    {
        var (user, secret) = HttpCredentials.Parse(context.Request.Headers.Authorization.ToString())
            ?? throw new ClusterLogException(
                ErrorCode.AuthenticationFailed,
                "The Authorization header must be 'Basic base64(user:password)' or 'Bearer token'.");
        return sessions.GetAsync(CallerIdentity.AddressOf(context), user, secret, context.RequestAborted);
    }
}
