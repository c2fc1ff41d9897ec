using System.Net;
using System.Text;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Authentication;

/// <summary>Checks the credentials of the gateways' callers, throttled and audited by their own address. Thread safe.</summary>
internal sealed class HttpLogin(Authenticator authenticator, ClientServices services)
{
    /// <summary>Checks a password, or a token if there is no user. The function turns false when the login is revoked.</summary>
    public async Task<(string User, Func<bool> IsValid)> LogInAsync(IPAddress address, string? user, string secret, CancellationToken cancellationToken)
    {
        var (mechanism, message) = user is null ? (SaslMechanisms.OAuthBearer, SaslText.FormatBearer(secret)) : (SaslMechanisms.Plain, $"\0{user}\0{secret}");

        // The secret has already arrived: Tls.HttpMode, or a proxy, decides whether it was encrypted.
        var caller = CallerAt(address, cancellationToken);
        var session = new LoginSession(authenticator, services, caller, isEncrypted: true, certificate: null);
        return await StepAsync(session, mechanism, message);
    }

    /// <summary>Checks a client certificate. The function turns false when the login is revoked.</summary>
    public Task<(string User, Func<bool> IsValid)> LogInAsync(
        IPAddress address, CertificateLogin certificate, CancellationToken cancellationToken)
    {
        var caller = CallerAt(address, cancellationToken);
        var session = new LoginSession(authenticator, services, caller, isEncrypted: true, certificate);
        return StepAsync(session, SaslMechanisms.External, string.Empty);
    }

    /// <summary>Whether a native client's login still holds.</summary>
    public bool IsValid(Principal principal) => authenticator.IsValid(principal);

    public void CheckThrottle(IPAddress address, string user) => authenticator.Throttle(CallerAt(address, CancellationToken.None), user, hasFailed: false);

    /// <summary>The key's user; null for an unknown key. Not throttled, because secrets are too long to guess.</summary>
    /// <exception cref="BrokerException">AuthenticationFailed: <paramref name="isProof"/> rejects the secret.</exception>
    public string? CheckAccessKey(IPAddress address, string keyId, Func<string, bool> isProof)
    {
        authenticator.RequireReady();
        if (services.Metadata.Snapshot.Security.AccessKeys.TryGetValue(keyId, out var key) && isProof(key.Secret!))
        {
            return key.User;
        }

        // An unknown id is not recorded: it may be a secret in the wrong field.
        var detail = key is null ? "unknown access key" : $"access key {keyId}: wrong signature";
        services.Audit.Record(CallerAt(address, CancellationToken.None), AuditLog.Login, $"user:{key?.User}", AuditOutcome.Failed, detail);
        return key is null ? null : throw new BrokerException(ErrorCode.AuthenticationFailed, "The signature does not match.");
    }

    private async Task<(string, Func<bool>)> StepAsync(LoginSession session, string mechanism, string message)
    {
        var (_, principal) = await session.StepAsync(mechanism, Encoding.UTF8.GetBytes(message));
        return (principal!.Name, () => authenticator.IsValid(principal));
    }

    private Caller CallerAt(IPAddress address, CancellationToken closed) =>
        new(new IPEndPoint(address, 0), services.ProduceWindow, closed) { ClientName = "http" };
}
