using ClusterLog.Client.Foundation;
using ClusterLog.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Connections;

/// <summary>One connection per broker and <see cref="Lane"/>, made when it is first needed and again after it broke. Thread safe.</summary>
internal sealed class ConnectionPool : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(BrokerAddress, Lane), Task<BrokerConnection>> _connections = [];
    private readonly Dictionary<BrokerAddress, long> _nextProbeAt = [];
    private readonly CancellationTokenSource _closing = new();
    private readonly ClusterLogClientOptions _options;
    private readonly ILogger _logger;
    private readonly ClientLogin _login;
    private volatile bool _hasConnected;
    private bool _closed;

    public ConnectionPool(ClusterLogClientOptions options, ILogger logger)
    {
        _options = options;
        _logger = logger;
        _login = new ClientLogin(options, logger, _closing.Token);
        Skew = new ClockSkew(options.TimeProvider);
    }

    public ClockSkew Skew { get; }

    /// <summary>Whether any broker was new enough for expiry times. Older ones would store and ignore them.</summary>
    public bool SupportsExpiry { get; private set; }

    /// <summary>
    /// The connection to the broker: the one that is open, or is being made, or a new one. Fails with a transient error
    /// if the broker cannot be reached. All who ask at the same time share the attempt.
    /// </summary>
    public Task<BrokerConnection> GetAsync(BrokerAddress address, Lane lane = Lane.Main)
    {
        lock (_gate)
        {
            if (_closed)
            {
                return Task.FromException<BrokerConnection>(new ObjectDisposedException(ObjectNames.Client));
            }

            _connections.TryGetValue((address, lane), out var current);
            if (current is not null && IsUsable(current))
            {
                return current;
            }

            var next = ReplaceAsync(address, lane, current);
            _connections[(address, lane)] = next;
            return next;
        }
    }

    /// <summary>
    /// How long a call may go on trying: less while no broker has ever been reached, since then the addresses may be
    /// wrong. A handshake that timed out counts as reached: on a busy machine, the first TLS login can take that long.
    /// </summary>
    public TimeSpan Patience => _hasConnected
        ? _options.RequestTimeout
        : _options.FirstContactTimeout ?? _options.RequestTimeout;

    /// <summary>Whether the main or the produce connection to the broker is open now.</summary>
    public bool IsConnected(BrokerAddress address) => (FindOpen(address, Lane.Main) ?? FindOpen(address, Lane.Produce)) is not null;

    /// <summary>Whether the produce connection to the broker is open. If not, connects in the background, at a limited rate.</summary>
    public bool Probe(BrokerAddress address)
    {
        lock (_gate)
        {
            var isOpen = FindOpen(address, Lane.Produce) is not null;
            if (!isOpen && _options.TimeProvider.GetTimestamp() >= _nextProbeAt.GetValueOrDefault(address))
            {
                _nextProbeAt[address] = _options.TimeProvider.GetTimestampIn(_options.RetryBackoffMax);

                // The pool keeps the task and awaits it.
                _ = GetAsync(address, Lane.Produce);
            }

            return isOpen;
        }
    }

    /// <summary>Closes a frozen broker's connection, and its main one, where other requests would hang too.</summary>
    public void Abandon(BrokerConnection connection, ClusterLogException reason)
    {
        FindOpen(connection.Address, Lane.Main)?.Close(reason);
        connection.Close(reason);
    }

    /// <summary>Closes all connections; requests without an answer fail.</summary>
    public async ValueTask DisposeAsync()
    {
        Task<BrokerConnection>[] connections;
        lock (_gate)
        {
            if (_closed)
            {
                return;
            }

            _closed = true;
            connections = [.. _connections.Values];
        }

        await _closing.CancelAsync().ConfigureAwait(false);
        foreach (var connection in connections)
        {
            await DisposeAsync(connection).ConfigureAwait(false);
        }

        _closing.Dispose();
    }

    private static bool IsUsable(Task<BrokerConnection> connection) =>
        !connection.IsCompleted || (connection.IsCompletedSuccessfully && !connection.GetCompletedResult().IsClosed);

    private static async Task DisposeAsync(Task<BrokerConnection> connection)
    {
        // If it was never made there is nothing to close, and who asked for it has been told why.
        await ((Task)connection).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (connection.IsCompletedSuccessfully)
        {
            await connection.GetCompletedResult().DisposeAsync().ConfigureAwait(false);
        }
    }

    private BrokerConnection? FindOpen(BrokerAddress address, Lane lane)
    {
        lock (_gate)
        {
            return _connections.GetValueOrDefault((address, lane)) is { IsCompletedSuccessfully: true } connection
                && connection.GetCompletedResult() is { IsClosed: false } open
                ? open
                : null;
        }
    }

    private BrokerConnection? FindAnyOpen(BrokerAddress address) =>
        Enum.GetValues<Lane>().Select(lane => FindOpen(address, lane)).FirstOrDefault(static open => open is not null);

    private async Task<BrokerConnection> ReplaceAsync(BrokerAddress address, Lane lane, Task<BrokerConnection>? broken)
    {
        // The caller holds the lock of the pool.
        await Task.Yield();
        if (broken is not null)
        {
            await DisposeAsync(broken).ConfigureAwait(false);
            if (lane == Lane.Produce && broken.IsCompletedSuccessfully
                && broken.GetCompletedResult().CloseReason is { InnerException: TimeoutException } late)
            {
                // The broker may be frozen. A metadata watch there would not report the new leaders for minutes.
                FindOpen(address, Lane.Main)?.Close(late);
            }

            // Sharing is slower than a connection per lane, but works. It lasts until the shared connection closes.
            if (broken.IsCompletedSuccessfully && broken.GetCompletedResult().WasRefusedByQuota
                && FindAnyOpen(address) is { } shared)
            {
                return shared;
            }
        }

        var startedAt = _options.TimeProvider.GetTimestamp();
        var connection = await BrokerConnection
            .ConnectAsync(address, _options, _login, _logger, slow: () => _hasConnected = true, _closing.Token)
            .ConfigureAwait(false);
        Skew.Add(connection.Handshake.BrokerId, connection.Handshake.TimeMs, startedAt);
        if (connection.Serves<CreateQueueRequest>())
        {
            SupportsExpiry = true;
        }

        _hasConnected = true;
        return connection;
    }
}
