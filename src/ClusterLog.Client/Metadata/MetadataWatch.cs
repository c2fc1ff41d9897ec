using System.Collections.Immutable;
using ClusterLog.Client.Connections;
using ClusterLog.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Metadata;

/// <summary>
/// Keeps one question open at one broker, which answers as soon as something has changed, as long as the metadata is in use. Goes
/// to another broker when that one goes away, or does not know who leads. Thread safe.
/// </summary>
internal sealed class MetadataWatch : IAsyncDisposable
{
    // A gateway stays with its own broker through an election, whose cause may be that another one is frozen.
    private const int OwnBrokerWaitsMax = 2;

    // An answer that says nothing costs little, and this seldom next to nothing. The connection itself shows when a host is gone.
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(5);

    // Who has asked for a topic may do so again.
    private static readonly TimeSpan UnusedMax = TimeSpan.FromMinutes(1);

    // Brokers that do not know the question may be upgraded.
    private static readonly TimeSpan TooOldPause = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly MetadataCache _cache;
    private readonly ClusterLogClientOptions _options;
    private readonly ConnectionPool _connections;
    private readonly Backoff _backoff;
    private readonly ILogger _logger;
    private CancellationTokenSource _waiting = new();
    private volatile ImmutableHashSet<string> _followed = [];
    private volatile bool _isTold;
    private Task _run = Task.CompletedTask;
    private BrokerAddress? _last;
    private long _usedAt;
    private int _failures;
    private int _waitsInVain;
    private bool _isRunning;

    public MetadataWatch(
        MetadataCache cache, ClusterLogClientOptions options, ConnectionPool connections, Backoff backoff, ILogger logger)
    {
        (_cache, _options, _connections, _backoff, _logger) = (cache, options, connections, backoff, logger);
    }

    /// <summary>Whether a broker has told all that it knew, and tells what comes.</summary>
    public bool IsTold => _isTold;

    /// <summary>The broker that was last chosen for watching, if any. A hint: read without a lock.</summary>
    public BrokerAddress? Broker => _last;

    /// <summary>Somebody uses a topic, of which changes are to be told from now on.</summary>
    public void Follow(string? topic)
    {
        // With one place for requests there is none for one that waits.
        if (_options.RequestsInFlightMax == 1)
        {
            return;
        }

        lock (_gate)
        {
            Interlocked.Exchange(ref _usedAt, _options.TimeProvider.GetTimestamp());
            if (!_isRunning)
            {
                _isRunning = true;
                var before = _run;
                _run = Task.Run(() => RunAsync(before));
                return;
            }
        }

        if (topic is not null && !_followed.Contains(topic))
        {
            EndWait();
        }
    }

    /// <summary>Stops asking.</summary>
    public async ValueTask DisposeAsync()
    {
        Task run;
        lock (_gate)
        {
            _closing.Cancel();
            run = _run;
        }

        EndWait();
        await run.ConfigureAwait(false);
    }

    private bool IsInUse => _cache.HasListeners
        || _options.TimeProvider.GetElapsedTime(Interlocked.Read(ref _usedAt)) < UnusedMax;

    /// <summary>The question that waits is asked anew.</summary>
    private void EndWait() => Interlocked.Exchange(ref _waiting, new CancellationTokenSource()).Cancel();

    private async Task RunAsync(Task before)
    {
        // What ran before has only its last lines left.
        await before.ConfigureAwait(false);
        try
        {
            await ProcessAsync(_closing.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
        {
            // The client is disposed.
        }
        catch (Exception error)
        {
            // A fault of ours. Without news by themselves, brokers are asked like those that are too old.
            MetadataLog.Failed(_logger, error);
        }
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        while (IsToGoOn())
        {
            try
            {
                if (await FindBrokerAsync(cancellationToken).ConfigureAwait(false) is { } broker)
                {
                    await ListenAsync(broker, cancellationToken).ConfigureAwait(false);
                }
                else
                {
                    await Task.Delay(TooOldPause, _options.TimeProvider, cancellationToken).ConfigureAwait(false);
                }
            }
            catch (ClusterLogException error)
            {
                var pause = _backoff.After(++_failures, error.RetryAfter);
                MetadataLog.Paused(_logger, pause, error.Message);
                await Task.Delay(pause, _options.TimeProvider, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>If not, the loop ends, and the next who needs to know starts another.</summary>
    private bool IsToGoOn()
    {
        lock (_gate)
        {
            return _isRunning = IsInUse;
        }
    }

    /// <summary>A broker that knows the question, another than the last where there is one; null if those that answer are too old.</summary>
    private async Task<BrokerConnection?> FindBrokerAsync(CancellationToken cancellationToken)
    {
        ClusterLogException? unreachable = null;
        var isTooOld = false;
        var stays = _last == _options.OwnBroker && _failures == 0 && _waitsInVain <= OwnBrokerWaitsMax;
        foreach (var address in _cache.GetCandidates().OrderBy(address => address == _last && !stays))
        {
            try
            {
                var broker = await _connections.GetAsync(address).WaitAsync(cancellationToken).ConfigureAwait(false);
                if (broker.Serves<WatchMetadataRequest>())
                {
                    _last = address;
                    return broker;
                }

                isTooOld = true;
            }
            catch (ClusterLogException error)
            {
                unreachable = error;
            }
        }

        return isTooOld || unreachable is null ? null : throw unreachable;
    }

    /// <summary>Asks one broker again and again, until it fails, or another may know of leaders that it does not know of.</summary>
    private async Task ListenAsync(BrokerConnection broker, CancellationToken cancellationToken)
    {
        try
        {
            while (IsInUse)
            {
                // In this order: who follows another topic, or disposes of this, ends the wait after saying so.
                var waiting = Volatile.Read(ref _waiting).Token;
                cancellationToken.ThrowIfCancellationRequested();
                _followed = _cache.Topics;
                if (await TryAskAsync(broker, waiting, cancellationToken).ConfigureAwait(false) is not { } hasNews)
                {
                    continue;
                }

                _failures = 0;
                if (!_isTold)
                {
                    _isTold = true;
                    MetadataLog.Watching(_logger, broker.Address);
                }

                if (!_cache.LacksLeaders(broker.Address))
                {
                    _waitsInVain = 0;
                }
                else if (!hasNews)
                {
                    _waitsInVain++;
                    return;
                }
            }
        }
        finally
        {
            _isTold = false;
        }
    }

    /// <summary>Whether the broker had anything to tell; null if the question is to be asked anew.</summary>
    private async Task<bool?> TryAskAsync(BrokerConnection broker, CancellationToken waiting, CancellationToken cancellationToken)
    {
        try
        {
            return await _cache.AskAsync(broker, _followed, WaitTimeOf(broker), waiting).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>
    /// A broker that knows no leader of something is cut off, or nobody leads: that is over within a moment, or it takes long.
    /// </summary>
    private TimeSpan WaitTimeOf(BrokerConnection broker)
    {
        var wait = _options.RetryBackoffMax * Math.Pow(2, Math.Min(_waitsInVain, 10));
        return wait < WaitMax && _cache.LacksLeaders(broker.Address) ? wait : WaitMax;
    }
}
