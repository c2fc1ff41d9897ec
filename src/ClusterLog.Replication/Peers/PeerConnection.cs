using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Sockets;
using ClusterLog.Replication.Peers.Flow;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// One connection to a peer after its handshake, dialed or accepted: a loop that receives, a loop that sends, and the
/// requests under way. It ends once, for the first reason that anyone finds. Whoever made it calls
/// <see cref="RunAsync"/> or <see cref="Abandon"/>, and disposes it.
/// </summary>
internal sealed partial class PeerConnection : IDisposable
{
    private readonly ConnectionContext _context;
    private readonly PeerMeshContext _mesh;
    private readonly PeerCounters _counters;
    private readonly ILogger _logger;
    private readonly ReplicaId _self;
    private readonly string _name;
    private readonly bool _hasChecksums;
    private readonly PeerOutbound _outbound;
    private readonly LinkSender _sender;
    private readonly Saturation _saturation = new();
    private readonly long _startedAt;
    private readonly PeerRequestTable _requests;
    private readonly PeerFailureDetector _detector;
    private readonly CancellationTokenSource _ending = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string? _endReason;
    private bool _isDismissed;
    private volatile bool _wantsCompression;

    public PeerConnection(
        ConnectionContext context, PeerMeshContext mesh, PeerHello hello, PeerCounters counters)
    {
        _context = context;
        _mesh = mesh;
        _counters = counters;
        _logger = mesh.Logger;
        _self = new ReplicaId(mesh.Options.BrokerId);
        Peer = new ReplicaId(hello.BrokerId);
        Incarnation = hello.Incarnation;
        Hello = hello;
        _hasChecksums = hello.HasChecksums && mesh.Options.HasChecksums;
        _name = $"broker {Peer}";
        _outbound = new PeerOutbound(mesh.Options.OutboundBytesMax, mesh.Options.ControlBytesMax);
        _sender = new LinkSender(_outbound, hello.Levels.Highest, mesh.Options.PeerFrameBytesMax);
        _wantsCompression = mesh.Options.CompressesFor(Peer);
        _startedAt = mesh.Time.GetTimestamp();
        _frameJoiner = new FrameJoiner(mesh.Payloads);
        _requests = new PeerRequestTable(mesh.Options.RequestsInFlightMax);
        _assembler = new PeerFrameAssembler(mesh.Options.PeerFrameBytesMax, mesh.Payloads, _hasChecksums);
        _fairness = new SocketFairness(mesh.Time);
        _detector = new PeerFailureDetector(mesh.Time, DetectorTiming.For(mesh.Options, hello.Levels), OnSuspected)
        {
            HasUnreadBytes = () => _context is PeerSocket { HasUnreadBytes: true },
        };
    }

    public ReplicaId Peer { get; }

    /// <summary>The peer's start, as its Hello names it.</summary>
    public ulong Incarnation { get; }

    /// <summary>What the peer said of itself.</summary>
    public PeerHello Hello { get; }

    /// <summary>Where the peer is, as the socket sees it.</summary>
    public string RemoteEndPoint => _context.RemoteEndPoint?.ToString() ?? "unknown";

    /// <summary>The bytes that wait to be sent.</summary>
    public long OutboundBytes => Room.Bytes;

    public LinkRoom Room => _outbound.Room;

    public LinkQuality Quality => new(_sender.RoundTrip, _sender.BytesPerSecond, _saturation.IsSaturated);

    /// <summary>The time since bytes last came from the peer.</summary>
    public TimeSpan Silence => _detector.Silence;

    /// <summary>Why it ended; null while it lives.</summary>
    public string? EndReason => Volatile.Read(ref _endReason);

    /// <summary>Completes when it has ended and the broker has been told.</summary>
    public Task Ended => _ended.Task;

    /// <summary>Runs until the connection ends; tells the broker of its beginning and its end.</summary>
    /// <param name="detach">Called once nothing more comes of this connection, before the broker hears that it is down.</param>
    public async Task RunAsync(Action detach)
    {
        var sending = Task.CompletedTask;
        try
        {
            // Its echo comes before the answers to Raft's probes, so the window is in force when entries follow.
            TrySendControl(PeerPing.Instance);
            _mesh.Events.OnPeerUp(Peer);
            sending = RunSendingAsync();
            await RunReceivingAsync();
        }
        catch (Exception e)
        {
            // The broker's own handlers must not throw: if one does, this is where it is seen, and the peer is let go.
            PeerLog.HandlerFailed(_logger, Peer, e);
            Abort($"handling a message failed: {e.Message}");
        }
        finally
        {
            Abort("the connection has ended");
            await sending;
            _frameJoiner.Abandon();
            await _ending.CancelAsync();
            await FinishAnswersAsync();
            _requests.Close(_name, EndReason!);
            detach();
            try
            {
                _mesh.Events.OnPeerDown(Peer);
            }
            finally
            {
                _ended.TrySetResult();
            }
        }
    }

    /// <summary>Ends the connection; the first reason given is kept. Safe on any thread, and does not wait.</summary>
    public void Abort(string reason)
    {
        if (Interlocked.CompareExchange(ref _endReason, reason, null) is not null)
        {
            return;
        }

        _outbound.Close();
        _requests.Close(_name, reason);
        _context.Transport.Input.CancelPendingRead();
        _context.Abort(new ConnectionAbortedException(reason));
    }

    /// <summary>Ends a connection that never got as far as <see cref="RunAsync"/>.</summary>
    public void Abandon(string reason)
    {
        Abort(reason);
        _ended.TrySetResult();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _detector.Dispose();
        _sender.Dispose();
        _ending.Dispose();
    }

    /// <summary>Adds a Raft message to what waits for <see cref="Flush"/>; drops and counts it where there is no room.</summary>
    public void Send(GroupId group, RaftMessage message)
    {
        var size = PeerFrameWriter.SizeBound(message);
        if (!Fits(message, size))
        {
            _counters.CountDroppedOutboundFull();
            var (name, max) = (_mesh.Options.NameOf(group), _mesh.Options.PeerFrameBytesMax);
            PeerLog.FrameTooLarge(_logger, message.GetType().Name, group, name, Peer, size, max);
        }
        else if (!_outbound.TryAdd(OutboundFrame.Of(group, message, size), isControl: false))
        {
            _counters.CountDroppedOutboundFull();
        }
    }

    /// <summary>Lets everything added so far leave.</summary>
    public void Flush() => _outbound.Flush();

    /// <summary>Sends leaders at once; ends the connection where there is no room, so that its successor begins anew.</summary>
    public void SendLeaders(IReadOnlyList<LeaderAnnouncement> leaders)
    {
        // In pieces, so that no number of groups makes a frame too large.
        const int LeadersPerFrame = 4096;
        for (var first = 0; first < leaders.Count; first += LeadersPerFrame)
        {
            var piece = leaders.Skip(first).Take(LeadersPerFrame).ToArray();
            if (!TrySendControl(new PeerLeaders(piece)))
            {
                Abort($"the send queue is too full for leader announcements ({OutboundBytes} bytes)");
                return;
            }
        }
    }

    /// <summary>Tells the peer once why it is refused from now on. It ends the connection when it has heard that.</summary>
    public void Dismiss(string reason)
    {
        if (Interlocked.Exchange(ref _isDismissed, true))
        {
            return;
        }

        if (!TrySendControl(new PeerRefused(reason)))
        {
            Abort(reason);
        }
    }

    /// <summary>Sends a request and waits for its answer.</summary>
    /// <exception cref="PeerUnavailableException">See <see cref="IPeerRequests"/>.</exception>
    public async Task<ReadOnlyMemory<byte>> RequestAsync(
        ReadOnlyMemory<byte> body, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var (id, answer) = _requests.Add(_name);
        try
        {
            var request = new PeerRequest(id, body);
            if (!Fits(request) || !TrySendControl(request))
            {
                throw new PeerUnavailableException(
                    $"The send queue to {_name} is too full for a request of {body.Length} bytes.",
                    outcomeUnknown: false);
            }

            return await answer.WaitAsync(timeout, _mesh.Time, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw new PeerUnavailableException(
                $"{_name} did not respond within {timeout.TotalMilliseconds} ms.", outcomeUnknown: true);
        }
        finally
        {
            _requests.Remove(id);
        }
    }

    /// <summary>Ends a connection whose peer is silent; pings over any other. Called by the mesh's timer.</summary>
    /// <param name="isLate">The timer itself was held up, so silence proves nothing this time.</param>
    public void Check(bool isLate)
    {
        _detector.Check();
        var silence = _detector.Silence;
        if (silence >= _mesh.Options.SilenceMax && !isLate)
        {
            Abort($"nothing was received for {silence.TotalMilliseconds:F0} ms");
        }
        else
        {
            TrySendControl(PeerPing.Instance);
            SampleSaturation();
            _wantsCompression = _mesh.Options.CompressesFor(Peer);
        }

        // Nobody's missing Flush holds a message up for longer than one turn of the timer.
        _outbound.Flush();
    }

    private void SampleSaturation()
    {
        if (!_saturation.Sample(_sender.IsBlocked))
        {
            return;
        }

        if (_saturation.IsSaturated)
        {
            PeerLog.Saturated(_logger, Peer, _sender.BytesPerSecond / 1e6, _sender.RoundTrip.TotalMilliseconds);
        }
        else
        {
            PeerLog.NoLongerSaturated(_logger, Peer);
        }
    }

    private void OnSuspected(TimeSpan silence)
    {
        if (EndReason is null)
        {
            _counters.CountSuspicion();
            _mesh.Events.OnPeerSuspected(Peer);
            PeerLog.Suspected(_logger, Peer, (long)silence.TotalMilliseconds);
        }
    }

    private bool TrySendControl(object content)
    {
        var frame = new OutboundFrame(default, content, PeerFrameWriter.SizeBound(content));
        var added = _outbound.TryAdd(frame, isControl: true);
        _outbound.Flush();
        return added;
    }
}
