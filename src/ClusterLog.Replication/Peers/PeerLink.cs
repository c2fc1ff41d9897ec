using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Replication.Peers;

/// <summary>What the mesh keeps of one other broker while connections come and go: at most one at a time.</summary>
internal sealed class PeerLink
{
    private readonly Lock _lock = new();
    private PeerConnection? _current;
    private string? _lastFailure;
    private PeerAddress _address;
    private long? _leftAt;
    private long? _dismissedAt;

    public PeerLink(PeerAddress address, PeerCounters total)
    {
        _address = address;
        Peer = new ReplicaId(address.BrokerId);
        Counters = new PeerCounters(total);
    }

    public ReplicaId Peer { get; }

    /// <summary>Where it is dialed the next time.</summary>
    public PeerAddress Address
    {
        get => Volatile.Read(ref _address);
        set => Volatile.Write(ref _address, value);
    }

    /// <summary>Cancelled when the broker has left: nobody dials it any more.</summary>
    public CancellationTokenSource Left { get; } = new();

    public PeerCounters Counters { get; }

    /// <summary>The connection whose handshake has succeeded; null without one.</summary>
    public PeerConnection? Current => Volatile.Read(ref _current);

    public PeerStatus Status
    {
        get
        {
            var current = Current;
            return new PeerStatus(
                Peer, Address, current is not null, current?.OutboundBytes ?? 0,
                Volatile.Read(ref _lastFailure), Counters)
            {
                Link = current?.Quality ?? default,
            };
        }
    }

    /// <summary>
    /// Makes this the link's connection; returns why not, or null. The same process connecting again means that it has
    /// given the old connection up: that one is ended first. Another process with the same id has to wait until the old
    /// connection has proved dead.
    /// </summary>
    public async Task<string?> AttachAsync(PeerConnection connection, CancellationToken cancellationToken)
    {
        while (true)
        {
            PeerConnection other;
            lock (_lock)
            {
                if (_current is null)
                {
                    Volatile.Write(ref _current, connection);
                    Counters.CountConnect();
                    return null;
                }

                other = _current;
            }

            if (other.Incarnation != connection.Incarnation && other.EndReason is null)
            {
                return $"a broker with id {Peer} is already connected, from {other.RemoteEndPoint}";
            }

            other.Abort("the peer reconnected");
            await other.Ended.WaitAsync(cancellationToken);
        }
    }

    /// <summary>The broker is, or is not, a member any more; one that is not is let go of some time after. One caller at a time.</summary>
    public void SetMember(bool isMember, long now)
    {
        _leftAt = isMember ? null : _leftAt ?? now;
        _dismissedAt = isMember ? null : _dismissedAt;
    }

    /// <summary>Tells the broker why it is let go of. One caller at a time, the same as above.</summary>
    public void Dismiss(string reason, long now)
    {
        _dismissedAt ??= now;
        Current?.Dismiss(reason);
    }

    /// <summary>Whether the broker was first told so long ago: however late that was, it has had the time to hear of it.</summary>
    public bool WasDismissedFor(TimeSpan time, TimeProvider clock) =>
        _dismissedAt is { } since && clock.GetElapsedTime(since) >= time;

    /// <summary>Whether the broker left before so long.</summary>
    public bool HasLeftFor(TimeSpan time, TimeProvider clock) =>
        _leftAt is { } since && clock.GetElapsedTime(since) >= time;

    /// <summary>Lets go of the link's connection.</summary>
    public void Detach(PeerConnection connection)
    {
        lock (_lock)
        {
            if (_current == connection)
            {
                Volatile.Write(ref _current, null);
                Counters.CountDisconnect();
            }
        }
    }

    /// <summary>Keeps why the last attempt failed; true when that is news, which is what a log is for.</summary>
    public bool NoteFailure(string reason) => Interlocked.Exchange(ref _lastFailure, reason) != reason;

    /// <summary>Forgets the last failure, so that the same one is news again.</summary>
    public void NoteSuccess() => Volatile.Write(ref _lastFailure, null);
}
