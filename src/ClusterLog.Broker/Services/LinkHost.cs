using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Services;

/// <summary>
/// Creates the broker's <see cref="ILinkEngine"/> when it is first needed, so that a broker without links does not
/// load it. Thread safe.
/// </summary>
internal sealed class LinkHost(ClientServices services, ILoggerFactory loggers, Action<Exception> fail)
    : IAsyncDisposable
{
    /// <summary>The first field of a peer request for <see cref="ILinkEngine.PeerCalls"/>.</summary>
    public const int Kind = 104;

    /// <summary>The same for a request to the leader of one partition or coordinator.</summary>
    public const int LeaderKind = 106;

    private static readonly TimeSpan CatchUpPollInterval = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private readonly Lock _startLock = new();
    private ILinkEngine? _engine;
    private Task? _starting;
    private volatile bool _isDisposed;

    /// <summary>False in a host that has no engine, such as the embedded test cluster.</summary>
    public bool IsAvailable => Factory is not null;

    /// <summary>Limits the checks that run at once.</summary>
    public ByteBudget Checks { get; } = new(LinkLimits.ConcurrentChecksMax);

    /// <exception cref="BrokerException">There is no engine, or the broker is stopping.</exception>
    public ILinkEngine Engine
    {
        get
        {
            RequireAvailable();
            lock (_lock)
            {
                return _isDisposed
                    ? throw new BrokerException(ErrorCode.ShuttingDown, "The broker is shutting down.")
                    : _engine ??= Factory!(services, loggers);
            }
        }
    }

    private Func<ClientServices, ILoggerFactory, ILinkEngine>? Factory =>
        (Func<ClientServices, ILoggerFactory, ILinkEngine>?)services.Options.CreateLinkEngine;

    /// <summary>Sets <see cref="CoreOptions.CreateLinkEngine"/>.</summary>
    public static void AddTo(CoreOptions options, Func<ClientServices, ILoggerFactory, ILinkEngine> create) =>
        options.CreateLinkEngine = create;

    public void AddHandlers(PeerRouter router)
    {
        PeerHandler handler = (peer, request, token) => Engine.PeerCalls.AnswerAsync(peer, request, token);
        router.Add(Kind, handler).Add(LeaderKind, handler);
    }

    public void RequireAvailable()
    {
        if (!IsAvailable)
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument, "An embedded broker cannot run links. Use clusterlog-server.");
        }
    }

    /// <summary>Called on the metadata's shard, so the engine is created on another thread.</summary>
    public void OnSnapshot(MetadataSnapshot snapshot)
    {
        if (!snapshot.Links.IsEmpty && IsAvailable)
        {
            lock (_startLock)
            {
                _starting ??= StartAsync();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        Task? starting;
        lock (_lock)
        {
            _isDisposed = true;
        }

        lock (_startLock)
        {
            starting = _starting ??= Task.CompletedTask;
        }

        await starting;
        if (_engine is not null)
        {
            await _engine.DisposeAsync();
        }
    }

    private async Task StartAsync()
    {
        await Task.Yield();

        // A restarted broker replays old metadata, whose links may since have been altered or paused.
        while (!services.Metadata.HasCaughtUp && !_isDisposed)
        {
            await Task.Delay(CatchUpPollInterval, services.Time);
        }

        try
        {
            _ = Engine;
        }
        catch (BrokerException) when (_isDisposed)
        {
            // The broker stopped first.
        }
        catch (Exception error)
        {
            fail(error);
        }
    }
}
