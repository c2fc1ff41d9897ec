using System.Net;
using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Sessions;

/// <summary>A connection's user. Owns the client lease and the place in the user's connection quota.</summary>
internal sealed class Login(RedisGateway gateway, IPAddress address, ConnectionMemory memory) : IDisposable
{
    /// <summary>The user that Redis clients mean when they have only a password.</summary>
    public const string DefaultUser = "default";

    private IDisposable? _counted;

    /// <summary>Null before the login.</summary>
    public ClientLease? Lease { get; private set; }

    /// <summary>The client's certificate, if the listener asks for one.</summary>
    public CertificateLogin? Certificate { get; set; }

    public bool IsRevoked =>
        Lease is { } lease && (!lease.Caller.Session.IsValid || lease.Ended.IsCancellationRequested);

    /// <summary>Logs in with the certificate, or else as the anonymous user if the broker allows that.</summary>
    public async Task WithoutSecretAsync(CancellationToken cancellationToken)
    {
        var (caller, refusal) = ((GatewayCaller?)null, "Authentication required.");
        if (Certificate is not null)
        {
            RequireServing();
            try
            {
                caller = await gateway.Callers.LogInAsync(address, Certificate, cancellationToken);
            }
            catch (ClusterLogException error) when (error.Code == ErrorCode.AuthenticationFailed)
            {
                refusal += $" {error.Message}";
            }
        }

        caller ??= gateway.Shared.RequiresLogin
            ? throw new RedisException($"NOAUTH {refusal}")
            : gateway.Callers.Anonymous(address);
        await SwitchAsync(caller.Value, cancellationToken);
    }

    /// <summary>Checks a password, or a token of the default user. A failure keeps the current login.</summary>
    public async Task WithSecretAsync(string user, string secret, CancellationToken cancellationToken)
    {
        RequireServing();
        var isToken = user is DefaultUser or "" && gateway.Shared.AcceptsTokens && secret.AsSpan().Count('.') == 2;
        try
        {
            var caller = await gateway.Callers.LogInAsync(address, isToken ? null : user, secret, cancellationToken);
            await SwitchAsync(caller, cancellationToken);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.AuthenticationFailed && !isToken)
        {
            throw new RedisException("WRONGPASS invalid username-password pair or user is disabled.");
        }
    }

    public void Dispose()
    {
        _counted?.Dispose();
        Lease?.Dispose();
        (Lease, _counted) = (null, null);
    }

    private async Task SwitchAsync(GatewayCaller caller, CancellationToken cancellationToken)
    {
        RequireServing();
        var lease = await gateway.Callers.RentAsync(caller, cancellationToken);
        try
        {
            // A client that renews its token keeps its place, even at the quota.
            if (Lease?.User != lease.User)
            {
                var counted = gateway.Broker.CountConnection(lease.User);
                _counted?.Dispose();
                _counted = counted;
            }
        }
        catch (ClusterLogException error)
        {
            lease.Dispose();
            throw new RedisException($"ERR max number of clients reached. {error.Message}") { IsFatal = true };
        }

        Lease?.Dispose();
        Lease = lease;
        memory.SetOwner(CallerShares.OwnerOf(lease.User, address));
    }

    private void RequireServing()
    {
        if (!gateway.Broker.IsServing)
        {
            throw new RedisException("LOADING The broker is starting or stopping");
        }
    }
}
