using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Sockets;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Peers.Flow;
using ClusterLog.Storage.Payloads;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// The links to all other brokers of the cluster: one connection per pair, over which the Raft
/// messages of all groups, leader announcements and small requests share the way. Safe for use by many threads.
/// <see cref="Send"/> never waits: what finds no connection or no room is dropped and counted, for Raft sends again.
/// </summary>
internal sealed partial class PeerMesh : IReplicaTransport, IPeerRequests, IPeerLevels, IAsyncDisposable
{
    private readonly PeerMeshContext _context;
    private readonly PeerOptions _options;
    private readonly ILogger _logger;
    private readonly Random _random;
    private readonly Lock _linksLock = new();
    private volatile Links _links = Links.None;
    private volatile PeerMembership _membership;
    private readonly SocketMemory _memory = PeerSocket.NewMemory();
    private readonly CancellationTokenSource _stopping = new();
    private readonly List<Task> _loops = [];
    private bool _isStarted;

    /// <param name="options">Who this broker is and who the others are.</param>
    /// <param name="events">Gets what comes.</param>
    /// <param name="time">For pings, timeouts and waits.</param>
    /// <param name="random">Spreads the attempts to connect; used under a lock.</param>
    /// <param name="loggers">For this area's messages and the transport's.</param>
    /// <param name="payloads">Where appends come in; null where each gets an array of its own.</param>
    /// <param name="throttle">Slows reading down; null for never.</param>
    public PeerMesh(
        PeerOptions options,
        IPeerEvents events,
        TimeProvider time,
        Random random,
        ILoggerFactory loggers,
        PayloadMemory? payloads = null,
        ReadThrottle? throttle = null)
    {
        _options = options;
        _handshakes = new(() => options.HandshakesMax);
        _logger = loggers.CreateLogger(PeerLog.Category);
        _context = new PeerMeshContext(options, events, time, _logger, payloads, throttle);
        _random = random;
        Counters = new PeerCounters();
        _membership = PeerMembership.Of(
            options.Cluster, PeerMembership.Join(options.Cluster.Select(static member => member.BrokerId)), clusterId: 0);
        Follow(_membership);
    }

    /// <summary>How each link stands, in the order of the ids.</summary>
    public IReadOnlyList<PeerStatus> Status => [.. _links.List.Select(static link => link.Status)];

    /// <summary>What went over all links since the start.</summary>
    public PeerCounters Counters { get; }

    /// <summary>Starts to dial the other brokers and to watch over all links. Once.</summary>
    public void Start()
    {
        if (_isStarted)
        {
            throw new InvalidOperationException(
                $"The peer connections of broker {_options.BrokerId} are already started.");
        }

        lock (_linksLock)
        {
            _isStarted = true;
            _loops.Add(RunWatchAsync());
            foreach (var link in _links.List)
            {
                StartDialing(link);
            }
        }
    }

    /// <inheritdoc/>
    public void Send(ReplicaId to, GroupId group, RaftMessage message)
    {
        _links.ById.TryGetValue(to.Value, out var link);
        if (link?.Current is { } connection)
        {
            connection.Send(group, message);
        }
        else
        {
            (link?.Counters ?? Counters).CountDroppedNotConnected();
        }
    }

    /// <inheritdoc/>
    public void Flush()
    {
        foreach (var link in _links.List)
        {
            link.Current?.Flush();
        }
    }

    /// <inheritdoc/>
    /// <remarks>Peers that connect later have to be told by <see cref="SendLeaders"/>.</remarks>
    public void Announce(IReadOnlyList<LeaderAnnouncement> leaders)
    {
        foreach (var link in _links.List)
        {
            link.Current?.SendLeaders(leaders);
        }
    }

    /// <summary>Tells one peer of leaders; does nothing when it is not connected.</summary>
    public void SendLeaders(ReplicaId to, IReadOnlyList<LeaderAnnouncement> leaders)
    {
        if (_links.ById.TryGetValue(to.Value, out var link))
        {
            link.Current?.SendLeaders(leaders);
        }
    }

    /// <inheritdoc/>
    public Task<ReadOnlyMemory<byte>> RequestAsync(
        ReplicaId to, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken) =>
        _links.ById.TryGetValue(to.Value, out var link) && link.Current is { } connection
            ? connection.RequestAsync(request, timeout, cancellationToken)
            : Task.FromException<ReadOnlyMemory<byte>>(
                new PeerUnavailableException($"Broker {to} is not connected.", outcomeUnknown: false));

    /// <inheritdoc/>
    public bool IsConnected(ReplicaId peer) => _links.ById.TryGetValue(peer.Value, out var link) && link.Current is not null;

    /// <inheritdoc/>
    public LinkRoom? RoomOf(ReplicaId peer) =>
        _links.ById.TryGetValue(peer.Value, out var link) ? link.Current?.Room : null;

    /// <summary>The time since bytes last came from a peer; null if it is not connected.</summary>
    public TimeSpan? SilenceOf(ReplicaId peer) =>
        _links.ById.TryGetValue(peer.Value, out var link) ? link.Current?.Silence : null;

    /// <summary>Ends all connections and waits for everything that was started; the broker hears OnPeerDown of each.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_stopping.IsCancellationRequested)
        {
            return;
        }

        await _stopping.CancelAsync();
        Task[] loops;
        lock (_linksLock)
        {
            loops = [.. _loops];
        }

        foreach (var link in _links.List)
        {
            link.Current?.Abort(StoppingReason);
        }

        await Task.WhenAll(loops);
        await AcceptedEndAsync();
        _stopping.Dispose();
    }

    private async Task RunWatchAsync()
    {
        var time = Beat.Of(_context.Time);
        using var timer = new PeriodicTimer(_options.PingInterval, time);
        var last = _context.Time.GetTimestamp();
        try
        {
            while (await timer.WaitForNextTickAsync(_stopping.Token))
            {
                // After a stall of this process, what peers have sent may lie unread: silence proves nothing yet.
                var isLate = _context.Time.GetElapsedTime(last) > _options.SilenceMax / 2;
                last = _context.Time.GetTimestamp();
                foreach (var link in _links.List)
                {
                    link.Current?.Check(isLate);
                }

                LetGo();
            }
        }
        catch (OperationCanceledException)
        {
            // The mesh is stopping.
        }
    }
}
