using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Tests.Support;

/// <summary>One broker of a <see cref="FakeCluster"/>: its listener and its connections.</summary>
internal sealed class FakeBroker : IAsyncDisposable
{
    private readonly FakeCluster _cluster;
    private readonly List<FakeConnection> _connections = [];
    private TcpListener? _listener;
    private Socket? _keeper;
    private Task _accepting = Task.CompletedTask;

    public FakeBroker(FakeCluster cluster, int id)
    {
        _cluster = cluster;
        Id = id;
        Start();
    }

    public int Id { get; }

    /// <summary>Whether it keeps its connections open, but sends nothing on them.</summary>
    public bool IsFrozen { get; set; }

    public ConcurrentQueue<GroupHeartbeatRequest> Heartbeats { get; } = [];

    /// <summary>Completes when it has frozen with a heartbeat unanswered.</summary>
    public TaskCompletionSource HasDroppedHeartbeat { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public int Port { get; private set; }

    /// <summary>Another number after each start.</summary>
    public long Life { get; private set; }

    /// <summary>Clients that wait here for changes of the metadata. Guarded by the cluster's gate.</summary>
    public int Watches { get; set; }

    /// <summary>What clients were told in this life, by version. Guarded by the cluster's gate.</summary>
    public List<Dictionary<string, MetadataTopic>> Told { get; } = [];

    /// <summary>The marks of other lives that clients have come with. Guarded by the cluster's gate.</summary>
    public HashSet<long> StrangeSources { get; } = [];

    public int ConnectionCount
    {
        get
        {
            lock (_connections)
            {
                return _connections.Count;
            }
        }
    }

    /// <summary>Listens, after a stop on the same port as before.</summary>
    public void Start()
    {
        Life += 1_000 + Id;
        Told.Clear();
        _listener = new TcpListener(IPAddress.Loopback, Port);
        _keeper?.Dispose();
        _listener.Start();
        Port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        _accepting = AcceptAsync(_listener);
    }

    /// <summary>Breaks all connections, as a crash does, and listens no more.</summary>
    public async Task StopAsync()
    {
        if (_listener is not null)
        {
            _listener.Dispose();
            _listener = null;

            // Keeps the port without listening: the broker of another test might get it, and answer.
            _keeper = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            _keeper.Bind(new IPEndPoint(IPAddress.Loopback, Port));
        }

        await _accepting;
        await DropConnectionsAsync();
    }

    public async Task DropConnectionsAsync()
    {
        FakeConnection[] connections;
        lock (_connections)
        {
            connections = [.. _connections];
            _connections.Clear();
        }

        foreach (var connection in connections)
        {
            await connection.DisposeAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        _listener?.Dispose();
        _listener = null;
        await StopAsync();
        _keeper?.Dispose();
    }

    private async Task AcceptAsync(TcpListener listener)
    {
        try
        {
            while (true)
            {
                var socket = await listener.AcceptSocketAsync();
                socket.NoDelay = true;
                lock (_connections)
                {
                    _connections.Add(new FakeConnection(_cluster, this, socket));
                }
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException or InvalidOperationException)
        {
            // Stopped.
        }
    }
}
