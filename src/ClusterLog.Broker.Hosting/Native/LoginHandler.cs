using System.Buffers;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>Passes SASL messages to the connection's login session.</summary>
internal static class LoginHandler
{
    public static async Task HandleAsync(ClientRequest request, AuthenticateRequest body)
    {
        var login = request.Connection.Login ?? throw new BrokerException(ErrorCode.UnknownApi, "Authentication is off on this broker.");
        var (reply, principal) = await login.StepAsync(body.Mechanism, body.Data.ToArray());
        var lifetimeMs = principal?.ExpiresAt - request.Services.Time.GetUtcNow() is { } left ? Math.Max(1, (long)left.TotalMilliseconds) : 0;
        request.Succeed(new AuthenticateResponse(new(reply), principal?.Name ?? string.Empty, lifetimeMs));
    }
}
