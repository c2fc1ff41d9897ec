using System.Net;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using Microsoft.Extensions.Hosting;

namespace ClusterLog.Gateways.Sessions;

/// <summary>
/// Identifies the callers of the AMQP and AWS gateways and the owners of background jobs, and lends clients that are logged in as them.
/// Failures are <see cref="ClusterLogException"/>s. A singleton service; thread safe.
/// </summary>
internal sealed class Callers : IHostedService, IAsyncDisposable
{
    private readonly GatewayOptions _options;
    private readonly ILocalBroker _broker;
    private readonly SessionStore _sessions;
    private readonly ClientPool _pool;

    public Callers(GatewayOptions options, ILocalBroker broker, TimeProvider time)
    {
        (_options, _broker, _sessions) = (options, broker, new(options, broker, time));
        _pool = new(options, broker, _sessions, time);
    }

    /// <inheritdoc cref="GatewayOptions.AcceptsLogin"/>
    public bool AcceptsLogin => _options.AcceptsLogin;

    /// <summary>A caller without credentials. Fails with AuthenticationRequired if the broker requires a login.</summary>
    public GatewayCaller Anonymous(IPAddress address) => _options.RequiresLogin
        ? throw new ClusterLogException(ErrorCode.AuthenticationRequired, "The broker requires a login.")
        : new(Session.Anonymous, Unmap(address));

    /// <summary>Checks a password, or a token if there is no user. With authentication off, everyone is anonymous.</summary>
    public async Task<GatewayCaller> LogInAsync(IPAddress address, string? user, string secret, CancellationToken cancellationToken) =>
        _options.AcceptsLogin ? new(await _sessions.GetAsync(Unmap(address), user, secret, cancellationToken), Unmap(address)) : Anonymous(address);

    /// <summary>Checks the client certificate of a connection.</summary>
    public async Task<GatewayCaller> LogInAsync(
        IPAddress address, CertificateLogin certificate, CancellationToken cancellationToken) =>
        new(await _sessions.GetAsync(Unmap(address), certificate, cancellationToken), Unmap(address));

    /// <summary>
    /// The user of an access key. Fails with UnknownUser for an unknown key, and with AuthenticationFailed unless
    /// <paramref name="isProof"/> accepts its secret. With authentication off, everyone is anonymous.
    /// </summary>
    public GatewayCaller Verify(IPAddress address, string keyId, Func<string, bool> isProof)
    {
        if (!_options.AcceptsLogin)
        {
            return Anonymous(address);
        }

        var user = _broker.CheckAccessKey(Unmap(address), keyId, isProof) ?? throw Unknown();
        var session = _sessions.GetOrAdd($"key:{keyId}:{user}", () => _broker.ActAs(user, long.MaxValue) is { } acting
            ? new(user, acting.Credentials, () => acting.IsValid && _broker.HasAccessKey(keyId))
            : throw Unknown());
        return new(session, Unmap(address));

        static ClusterLogException Unknown() => new(ErrorCode.UnknownUser, "The access key does not exist.");
    }

    /// <summary>The user who started something at a metadata version. Fails with UnknownUser if that account has been deleted since.</summary>
    public GatewayCaller Owner(IPAddress address, string user, long version)
    {
        if (!_options.AcceptsLogin || user == SecurityNames.Anonymous)
        {
            return Anonymous(address);
        }

        var acting = _broker.ActAs(user, version)
            ?? throw new ClusterLogException(ErrorCode.UnknownUser, $"The owner, user '{user}', has no account or was deleted.");
        return new(_sessions.GetOrAdd($"owner:{user}", () => acting), address);
    }

    /// <summary>A user whom the broker has logged in. Equal logins share a session.</summary>
    public GatewayCaller Adopt(IPAddress address, string user, string login, Func<bool> isValid) =>
        new(_sessions.GetOrAdd($"login:{login}", () => new(user, new(), isValid)), address);

    /// <inheritdoc cref="ClientPool.RentAsync"/>
    public Task<ClientLease> RentAsync(GatewayCaller caller, CancellationToken cancellationToken) => _pool.RentAsync(caller, cancellationToken);

    public Task StartAsync(CancellationToken cancellationToken) => _pool.StartAsync(cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken) => _pool.StopAsync(cancellationToken);

    public ValueTask DisposeAsync() => _pool.DisposeAsync();

    private static IPAddress Unmap(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
}
