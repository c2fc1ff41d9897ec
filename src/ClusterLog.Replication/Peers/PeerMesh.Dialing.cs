using System.Net.Sockets;
using ClusterLog.Protocol.Transports;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Sockets;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Replication.Peers;

/// <content>
/// The side that dials. The lower id of a pair dials first. The higher id dials only after that has not worked for a
/// while, because it may have a new address, or the network may let connections through in one direction only.
/// </content>
internal sealed partial class PeerMesh
{
    private const string StoppingReason = "this broker is stopping";

    private async Task RunDialingAsync(PeerLink link, Random random)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token, link.Left.Token);
        while (!ending.IsCancellationRequested)
        {
            try
            {
                await ProcessDialingAsync(link, random, ending.Token);
            }
            catch (OperationCanceledException)
                when (ending.IsCancellationRequested || _stopping.IsCancellationRequested)
            {
                // A dial in progress is cancelled before the linked token is.
                return;
            }
            catch (Exception e)
            {
                // Nothing of this loop is expected to fail; a cluster that silently stopped dialing would be worse.
                PeerLog.DialLoopFailed(_logger, link.Peer, e);
            }
        }
    }

    private async Task ProcessDialingAsync(PeerLink link, Random random, CancellationToken cancellationToken)
    {
        var delay = _options.ReconnectDelayMin;
        while (true)
        {
            await WaitForTurnAsync(link, cancellationToken);
            var wasConnected = await TryConnectAsync(link, link.Address);
            if (!wasConnected && link.Current is null && OtherConfiguredAddressOf(link) is { } configured)
            {
                wasConnected = await TryConnectAsync(link, configured);
            }

            delay = wasConnected ? _options.ReconnectDelayMin : Min(delay * 2, _options.ReconnectDelayMax);

            // From the upper half, so that brokers that lost each other at once do not dial in step.
            await Task.Delay(delay * (0.5 + (random.NextDouble() / 2)), _context.Time, cancellationToken);
        }
    }

    private async Task WaitForTurnAsync(PeerLink link, CancellationToken cancellationToken)
    {
        do
        {
            if (link.Current is { } accepted)
            {
                await accepted.Ended.WaitAsync(cancellationToken);
            }

            if (link.Peer.Value < _options.BrokerId)
            {
                await Task.Delay(_options.DialBackDelay, _context.Time, cancellationToken);
            }
        }
        while (link.Current is not null);
    }

    /// <summary>A founder's address in the settings, in case it has registered a wrong PeerAdvertised.</summary>
    private PeerAddress? OtherConfiguredAddressOf(PeerLink link) => _options.Overrides.Contains(link.Address)
        ? null
        : _options.Cluster.FirstOrDefault(one => one.BrokerId == link.Peer.Value && one != link.Address);

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;

    /// <summary>Connects and stays until the connection ends; false when it did not come about.</summary>
    private async Task<bool> TryConnectAsync(PeerLink link, PeerAddress address)
    {
        // Another broker has taken over the address. Greeting it would replace its working connection.
        var target = address.ToListenAddress();
        if (_links.List.Any(one => one.Current is not null && one.Address.ToListenAddress() == target))
        {
            return false;
        }

        var connected = false;
        try
        {
            await using var connection = await DialAsync(target);
            if (link.Current is not null)
            {
                // The peer's own attempt was faster.
                return true;
            }

            using var peer = await GreetAsync(connection, link);
            connected = true;
            await RunConnectionAsync(link, peer);
        }
        catch (Exception e) when (e is SocketException or IOException or PeerHandshakeException
            or ConnectionAbortedException
            || (e is OperationCanceledException && !_stopping.IsCancellationRequested))
        {
            var reason = e is OperationCanceledException
                ? $"connecting timed out after {_options.HandshakeTimeout.TotalMilliseconds} ms"
                : e.Message;
            if (address == link.Address && link.Current is null && link.NoteFailure(reason))
            {
                PeerLog.NotReached(_logger, link.Peer, link.Address, link.Address.ToListenAddress(), reason);
            }
        }

        return connected;
    }

    private Task<ConnectionContext> DialAsync(ListenAddress address) =>
        DialAsync(address, _options.Tls, _memory, _options.HandshakeTimeout, _context.Time, _stopping.Token);

    /// <summary>Connects to a peer listener; a name is looked up anew each time, so the address behind it may change.</summary>
    /// <exception cref="SocketException">It cannot be reached.</exception>
    /// <exception cref="OperationCanceledException">Not within the timeout, or cancelled.</exception>
    internal static async Task<ConnectionContext> DialAsync(
        ListenAddress address,
        IPeerTls? tls,
        SocketMemory memory,
        TimeSpan dialTimeout,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(dialTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var transport = await (tls?.ConnectAsync(address, either.Token)
            ?? ConnectionTransport.ConnectAsync(address.Host, address.Port, layer: null, either.Token));
        try
        {
            return new PeerSocket(transport, memory);
        }
        catch
        {
            await transport.DisposeAsync();
            throw;
        }
    }

    private async Task<PeerConnection> GreetAsync(ConnectionContext connection, PeerLink link)
    {
        using var timeout = new CancellationTokenSource(_options.HandshakeTimeout, _context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _stopping.Token);
        await PeerHandshake.SendAsync(connection, HelloTo(link), either.Token);
        var hello = await PeerHandshake.ReceiveHelloAsync(connection, either.Token);
        var reason = Judge(hello, link.Address.BrokerId);
        if (reason is null)
        {
            var peer = new PeerConnection(connection, _context, hello, link.Counters);
            reason = await link.AttachAsync(peer, either.Token);
            if (reason is null)
            {
                return peer;
            }

            peer.Dispose();
        }

        link.Counters.CountRefusal();
        await PeerHandshake.SendAsync(
            connection, new PeerRefused(reason), either.Token, hello.HasChecksums && _options.HasChecksums);
        throw new PeerHandshakeException(reason);
    }

    private async Task RunConnectionAsync(PeerLink link, PeerConnection peer)
    {
        link.NoteSuccess();
        PeerLog.Connected(_logger, link.Peer, peer.RemoteEndPoint);
        if (_stopping.IsCancellationRequested || link.Left.IsCancellationRequested)
        {
            // Stopping, or letting go of the link, may have looked for connections before this one was there.
            peer.Abort(StoppingReason);
        }

        // The same of a level to which the cluster has risen meanwhile.
        CutIfUnfit(peer);

        await peer.RunAsync(() =>
        {
            // In this order, a link that is down always has a reason, and the next connection clears it.
            link.NoteFailure(peer.EndReason!);
            link.Detach(peer);
        });
        PeerLog.Disconnected(_logger, link.Peer, peer.EndReason!);
    }
}
