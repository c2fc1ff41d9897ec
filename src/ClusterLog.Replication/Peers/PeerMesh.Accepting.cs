using System.Net;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Replication.Foundation;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Replication.Peers;

/// <content>The side that is dialed.</content>
internal sealed partial class PeerMesh
{
    // Strangers may come with ever new reasons; the log keeps these many of them apart, and the rest are one.
    private const int RefusalReasonsMax = 64;

    private readonly Lock _acceptedLock = new();
    private readonly HashSet<Task> _accepted = [];
    private readonly HashSet<string> _refusalReasons = [];
    private readonly ConnectionSlots _handshakes;

    /// <summary>Takes a connection that a peer has opened; completes when it has ended.</summary>
    public async Task AcceptAsync(ConnectionContext connection)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_acceptedLock)
        {
            if (_stopping.IsCancellationRequested)
            {
                return;
            }

            _accepted.Add(done.Task);
        }

        try
        {
            await ProcessAcceptedAsync(connection);
        }
        finally
        {
            lock (_acceptedLock)
            {
                _accepted.Remove(done.Task);
            }

            done.SetResult();
        }
    }

    private async Task ProcessAcceptedAsync(ConnectionContext connection)
    {
        var endPoint = connection.RemoteEndPoint?.ToString() ?? "unknown";
        try
        {
            if (await ReceiveAsync(connection) is { } accepted)
            {
                using (accepted.Peer)
                {
                    await RunConnectionAsync(accepted.Link, accepted.Peer);
                }
            }
        }
        catch (PeerHandshakeException e)
        {
            Counters.CountRefusal();
            LogRefusal(endPoint, e.Message);
        }
        catch (Exception e) when (e is IOException or ConnectionAbortedException or OperationCanceledException)
        {
            // A port scan, a health check by TCP, a peer that died while it greeted, or this broker stopping.
            PeerLog.RefusedAgain(_logger, endPoint, e.Message);
        }
    }

    private async Task<(PeerLink Link, PeerConnection Peer)?> ReceiveAsync(ConnectionContext connection)
    {
        // Silent connections replace one another, so that they cannot keep a broker out.
        var hasGreeted = false;
        var source = (connection.RemoteEndPoint as IPEndPoint)?.Address;
        using var slot = _handshakes.TryTake(source, () => hasGreeted, connection.Abort)
            ?? throw new PeerHandshakeException(
                $"too many handshakes are in progress (limit {_options.HandshakesMax})");
        using var timeout = new CancellationTokenSource(_options.HandshakeTimeout, _context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _stopping.Token);
        if (_options.Tls?.Layer is { } layer)
        {
            await ((PeerSocket)connection).AddLayerAsync(layer, either.Token);
        }

        var first = await PeerHandshake.ReceiveAsync(connection, either.Token);
        hasGreeted = true;
        var links = _links;
        var claimedHost = first switch
        {
            PeerJoin joining =>
                ListenAddress.TryParse(joining.Broker.PeerAddress, out var address) ? address.Host : string.Empty,
            PeerHello greeting when links.ById.TryGetValue(greeting.BrokerId, out var claimed) => claimed.Address.Host,
            _ => null,
        };
        if (_options.Tls?.Refuse(((PeerSocket)connection).Tls, claimedHost, first is PeerJoin) is { } untrusted)
        {
            throw await RefuseAsync(connection, untrusted, either.Token);
        }

        if (first is PeerJoin or PeerFenceQuery)
        {
            await (first is PeerJoin join
                ? AnswerAsync(connection, join)
                : AnswerAsync(connection, (PeerFenceQuery)first, either.Token));
            return null;
        }

        var hello = first as PeerHello
            ?? throw new PeerHandshakeException(PeerHandshake.NoHandshake);
        var reason = Judge(hello, dialedId: null);
        if (reason is null && links.ById.TryGetValue(hello.BrokerId, out var link))
        {
            var peer = new PeerConnection(connection, _context, hello, link.Counters);
            reason = await TryAttachAsync(connection, link, peer, either.Token);
            if (reason is null)
            {
                return (link, peer);
            }

            peer.Dispose();
        }

        throw await RefuseAsync(
            connection, reason ?? $"broker {hello.BrokerId} has just been added or removed", either.Token);
    }

    private static async Task<PeerHandshakeException> RefuseAsync(ConnectionContext connection, string reason, CancellationToken cancellationToken)
    {
        await PeerHandshake.SendAsync(connection, new PeerRefused(reason), cancellationToken);
        return new PeerHandshakeException(reason);
    }

    private Task AnswerAsync(ConnectionContext connection, PeerFenceQuery query, CancellationToken cancellationToken)
    {
        var isFenced = _membership.IsFenced(query.BrokerId, query.ClusterId, query.DirectoryId);
        return PeerHandshake.SendAsync(connection, new PeerRefused(isFenced ? ClusterRecovery.Refusal(query.BrokerId) : "") { IsFinal = isFenced }, cancellationToken);
    }

    /// <summary>Answers a stranger who asks to be taken in; the connection has served its purpose then.</summary>
    private async Task AnswerAsync(ConnectionContext connection, PeerJoin join)
    {
        using var timeout = new CancellationTokenSource(_options.JoinTimeout, _context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _stopping.Token);
        var answer = await _context.Events.OnJoinAsync(join, either.Token);
        await PeerHandshake.SendAsync(connection, answer, either.Token);
        if (answer is PeerRefused refused)
        {
            throw new PeerHandshakeException(refused.Reason);
        }
    }

    /// <summary>Makes the connection the link's and tells the peer so; returns why not, or null.</summary>
    private async Task<string?> TryAttachAsync(
        ConnectionContext connection, PeerLink link, PeerConnection peer, CancellationToken cancellationToken)
    {
        var reason = await link.AttachAsync(peer, cancellationToken);
        if (reason is not null)
        {
            return reason;
        }

        try
        {
            await PeerHandshake.SendAsync(connection, HelloTo(link), cancellationToken);
            return null;
        }
        catch (Exception e)
        {
            link.Detach(peer);
            peer.Abandon($"the handshake failed: {e.Message}");
            throw;
        }
    }

    private void LogRefusal(string endPoint, string reason)
    {
        bool isNew;
        lock (_acceptedLock)
        {
            isNew = _refusalReasons.Count < RefusalReasonsMax && _refusalReasons.Add(reason);
        }

        if (isNew)
        {
            PeerLog.Refused(_logger, endPoint, reason);
        }
        else
        {
            PeerLog.RefusedAgain(_logger, endPoint, reason);
        }
    }

    private Task AcceptedEndAsync()
    {
        lock (_acceptedLock)
        {
            return Task.WhenAll(_accepted);
        }
    }
}
