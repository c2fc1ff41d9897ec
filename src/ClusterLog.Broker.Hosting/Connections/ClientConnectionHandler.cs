using System.Collections.Concurrent;
using System.Net;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Sockets;
using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Authentication;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Protocol.Transports;
using ClusterLog.Replication.Foundation.Threads;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Broker.Hosting.Connections;

/// <summary>
/// Accepts clients from Kestrel, up to ConnectionsMax, and closes those that break a time limit.
/// </summary>
internal sealed class ClientConnectionHandler : ConnectionHandler, IAsyncDisposable
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<FramedConnection, bool> _connections = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly ClientServices _services;
    private readonly IClientProtocol _native;
    private readonly StreamLayer? _layer;
    private readonly CertificateLogins? _certificateLogins;
    private readonly Authenticator? _authenticator;
    private readonly Task _checking;
    private readonly ListenerSlots _slots;

    /// <summary>Refused connections stay open until their first request, to receive the error.</summary>
    private readonly ConnectionSlots _refused = new(static () => Math.Max(8, DescriptorBudget.Process.Limit / 64));

    public ClientConnectionHandler(ClientServices services, CertificateStore? certificates, IClientProtocol native)
    {
        _layer = services.Options.ClientTls == TlsMode.Off ? null : certificates!.AcceptAsync;
        _certificateLogins = certificates?.Logins;
        _services = services;
        _authenticator = services.Options.Authentication.Mode == AuthenticationMode.Off ? null : new(services);
        Pacer = new(() => _authenticator is null || services.Metadata.HasCaughtUp, services.Time);
        _native = native;
        Refusals = new ConnectionRefusals(services.Metrics, services.Time, services.Logger);
        _slots = new("client", "Limits.ConnectionsMax", () => services.Options.Limits.ConnectionsMax, Refusals);
        _checking = Task.Run(CheckDeadlinesAsync);
    }

    /// <summary>Shared with the gateways' listeners.</summary>
    public HandshakePacer Pacer { get; }

    /// <summary>Reports the connections that this broker refuses.</summary>
    public ConnectionRefusals Refusals { get; }

    /// <summary>Shares the login throttle with the HTTP port. Null if authentication is off.</summary>
    public HttpLogin? HttpLogin => _authenticator is null ? null : new(_authenticator, _services);

    /// <summary>The connections that are served: each may have requests in flight.</summary>
    public int Count => _connections.Count;

    /// <summary>Requests of all connections that are not answered, those among them that wait for news.</summary>
    public int RequestsInFlight => _connections.Keys.Sum(static connection => connection.Window.Requests);

    /// <inheritdoc/>
    public override Task OnConnectedAsync(ConnectionContext connection) => OnConnectedAsync(connection, _native);

    public async Task OnConnectedAsync(ConnectionContext connection, IClientProtocol protocol)
    {
        _services.Metrics.ConnectionOpened("client");
        FramedConnection? client = null;
        using var slot = TryAdmit(connection, () => client?.IsEstablished == true);
        var address = (connection.RemoteEndPoint as IPEndPoint)?.Address;
        using var refused = slot is null ? _refused.TryTake(address, static () => false, connection.Abort) : null;
        try
        {
            await using var transport = new KestrelTransport(connection);
            if (_layer is not { } layer || await TryAddLayerAsync(connection, transport, layer))
            {
                client = protocol.Accept(connection);
                client.IsOneTooMany = slot is null;
                await ServeAsync(connection, protocol, transport.Tls, client);
            }
        }
        finally
        {
            _services.Metrics.ConnectionClosed("client");
        }
    }

    /// <summary>Waits until every request in flight is answered, or the time is up.</summary>
    public async Task DrainAsync(TimeSpan timeout)
    {
        _services.Watches.Stop();
        var drained = Task.WhenAll(_connections.Keys.Select(connection => connection.Window.WhenEmptyAsync()));
        try
        {
            await drained.WaitAsync(timeout, _services.Time);
        }
        catch (TimeoutException)
        {
            // What is left is a client's long wait, or a request that has no majority.
        }
    }

    /// <summary>Closes every connection.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var connection in _connections.Keys)
        {
            connection.Abort("stopping", "The broker is stopping.");
        }

        await _stopping.CancelAsync();
        await _checking;
        _stopping.Dispose();
        await (_authenticator?.DisposeAsync() ?? default);
    }

    private IDisposable? TryAdmit(ConnectionContext connection, Func<bool> hasLogin) =>
        GatedTransport.IsRejected(connection) ? null : _slots.TryTake(connection, hasLogin);

    private async Task<bool> TryAddLayerAsync(ConnectionContext connection, KestrelTransport transport, StreamLayer layer)
    {
        using var timeout = new CancellationTokenSource(_services.Options.Limits.HandshakeTimeout, _services.Time);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, connection.ConnectionClosed);
        try
        {
            await Pacer.WaitAsync(waiting.Token);
            await transport.AddLayerAsync(layer, timeout.Token);
            return true;
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            var name = $"{connection.ConnectionId} from {connection.RemoteEndPoint}";
            _services.Logger.ClientGone(name, exception.Message);
            return false;
        }
    }

    private (ErrorCode Code, string Message)? CheckTls(TlsStream? tls) => tls switch
    {
        null when _services.Options.ClientTls == TlsMode.Required => (
            ErrorCode.AuthenticationRequired,
            "This port requires TLS, and the client connected in plaintext. Set --tls-ca, CLUSTERLOG_TLS_CA or the client's Tls options."),
        { Rejection: { } reason } => (ErrorCode.AuthenticationFailed, $"The client's TLS {reason}."),
        _ => null,
    };

    private async Task ServeAsync(
        ConnectionContext connection, IClientProtocol protocol, TlsStream? tls, FramedConnection client)
    {
        client.TlsRefusal = CheckTls(tls);
        client.Caller.ExternalAddresses = connection.Features.Get<AddressMap>();
        if (_authenticator is not null)
        {
            var certificate = tls?.Presented is { } presented ? _certificateLogins!.Map(presented) : null;
            client.Login = new(_authenticator, _services, client.Caller, isEncrypted: tls is not null, certificate);
            if (tls?.Rejection is { } rejection)
            {
                client.Login.AuditCertificateRefusal(rejection);
            }
        }

        _connections.TryAdd(client, true);
        client.Tracked.Owner = new FramedConnectionOwner(client);
        var kind = protocol == _native ? ConnectionProtocol.Native : ConnectionProtocol.Kafka;
        var registered = _services.Connections.Add(client.Tracked, kind, connection.RemoteEndPoint, tls is not null);
        try
        {
            await client.RunAsync();
        }
        finally
        {
            _connections.TryRemove(client, out _);
            _services.Connections.Remove(registered);
        }
    }

    private async Task CheckDeadlinesAsync()
    {
        var time = Beat.Of(_services.Time);
        using var timer = new PeriodicTimer(CheckInterval, time);
        try
        {
            while (await timer.WaitForNextTickAsync(_stopping.Token))
            {
                var now = _services.Time.GetTimestamp();
                foreach (var connection in _connections.Keys)
                {
                    connection.CheckDeadlines(now);
                }

                CloseSlowSenders(now);
                _services.Connections.Sample();
            }
        }
        catch (OperationCanceledException)
        {
            // The broker stops.
        }
    }

    /// <summary>Keeps the stalled frames of one address to half of Limits.BytesBufferedMax, plus one frame.</summary>
    private void CloseSlowSenders(long now)
    {
        var half = _services.Options.Limits.BytesBufferedMax / 2;
        if (_services.BytesBuffered.Taken <= half)
        {
            return;
        }

        var held = new Dictionary<IPAddress, long>();
        foreach (var connection in _connections.Keys)
        {
            var bytes = connection.StalledFrameBytes(now);
            var before = held.GetValueOrDefault(connection.Network);
            held[connection.Network] = before + bytes;
            if (bytes > 0 && before > half)
            {
                connection.Abort("buffers_full", "Its address holds half of Limits.BytesBufferedMax in slow requests.");
            }
        }
    }
}
