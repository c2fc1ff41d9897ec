using System.Net;
using System.Security.Claims;
using ClusterLog.Gateways.Sessions;

namespace ClusterLog.Web.Sessions;

/// <summary>The identity of a request or console circuit. It is authenticated unless its session is anonymous.</summary>
internal sealed class CallerIdentity(Session session, IPAddress address)
    : ClaimsIdentity([new Claim(ClaimTypes.Name, session.User)], session == Session.Anonymous ? null : "ClusterLog")
{
    public Session Session => session;

    public IPAddress Address => address;

    public static GatewayCaller Of(ClaimsPrincipal principal) =>
        principal.Identity is CallerIdentity caller ? new(caller.Session, caller.Address) : throw SessionStore.Ended();

    public static IPAddress AddressOf(HttpContext context) =>
        context.Connection.RemoteIpAddress is { IsIPv4MappedToIPv6: true } mapped ? mapped.MapToIPv4() : context.Connection.RemoteIpAddress!;

    public override ClaimsIdentity Clone() => new CallerIdentity(session, address);
}
