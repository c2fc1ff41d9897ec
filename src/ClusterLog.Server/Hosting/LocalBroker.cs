using System.Net;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.Services.Authentication;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Web.Sessions;

namespace ClusterLog.Server.Hosting;

/// <summary>Adapts the broker to the HTTP API and console, which do not reference it.</summary>
internal sealed class LocalBroker(GatewayAccess broker) : ILocalBroker
{
    public string ClientAddress => broker.ClientAddress().ToString();

    private HttpLogin Login =>
        broker.Login ?? throw new ClusterLogException(ErrorCode.AuthenticationFailed, "Authentication is off on this broker.");

    public async Task<(string User, Func<bool> IsValid)> LogInAsync(IPAddress address, string? user, string secret, CancellationToken cancellationToken)
    {
        try
        {
            return await Login.LogInAsync(address, user, secret, cancellationToken);
        }
        catch (BrokerException error)
        {
            throw Convert(error);
        }
    }

    public void CheckThrottle(IPAddress address, string user)
    {
        try
        {
            Login.CheckThrottle(address, user);
        }
        catch (BrokerException error)
        {
            throw Convert(error);
        }
    }

    private static ClusterLogException Convert(BrokerException error) =>
        new(error.Code, error.Message) { RetryAfter = TimeSpan.FromMilliseconds(error.RetryAfterMs) };
}
