using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Clocks;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Clocks;

/// <summary>
/// Reads the peers' clocks every second, and updates the <see cref="ClusterClock"/> with each answer. Thread safe.
/// </summary>
/// <param name="onChanged">
/// Called when the cluster time has stepped, or confirmed time has resumed. Must not block.
/// </param>
internal sealed class ClockMonitor(
    ClusterClock clock, IPeerRequests peers, Func<ClockVoters> voters, Action onChanged, ILogger logger)
    : IAsyncDisposable
{
    /// <summary>An older sample does not count, so a peer that has gone loses its vote.</summary>
    public const long SampleLifetimeMs = 10_000;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly SortedDictionary<int, (ClockSample Sample, long At)> _samples = [];
    private readonly ClockReporter _reporter = new(logger);
    private readonly CancellationTokenSource _stopping = new();
    private volatile TaskCompletionSource? _wake;
    private Task _running = Task.CompletedTask;

    /// <summary>What is wrong with the clocks; null if nothing is.</summary>
    public string? Problem => _reporter.Problem;

    public void Start() => _running = RunAsync();

    /// <summary>
    /// Asks at once, so that the time is known before this broker can win an election with that peer's vote.
    /// </summary>
    public void OnPeerUp() => _wake?.TrySetResult();

    /// <summary>The response to a peer's <see cref="ClockQuestion"/>.</summary>
    public ClockResponse Answer() => new(clock.LocalMs, clock.Trust == ClockTrust.Agreed ? clock.EarliestMs : 0);

    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(voters().Peers.Select(peer => AskAsync(peer, cancellationToken)));
        Update();
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        _stopping.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            await ProcessAsync(_stopping.Token);
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The broker stops.
        }
        catch (Exception exception)
        {
            logger.ClockMonitorFailed(exception);
        }
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        using var timer = Beat.Of(clock).CreateTimer(_ => _wake?.TrySetResult(), null, Interval, Interval);
        using var stop = cancellationToken.Register(() => _wake?.TrySetResult());
        while (true)
        {
            var wake = _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);
            cancellationToken.ThrowIfCancellationRequested();
            await RunOnceAsync(cancellationToken);
            await wake.Task;
        }
    }

    private async Task AskAsync(int peer, CancellationToken cancellationToken)
    {
        var askedAt = clock.GetMilliseconds();
        var response = await ClockQuestion.Call.TryAskAsync(peers, new(peer), new(), AnswerTimeout, cancellationToken);

        // Without a response, the peer's last sample counts until it is too old.
        if (response is var (wall, agreed))
        {
            var now = clock.GetMilliseconds();
            lock (_gate)
            {
                _samples[peer] = (new(wall - now, wall - askedAt, agreed > 0 ? agreed - now : null), askedAt);
            }

            Update();
        }
    }

    private void Update()
    {
        lock (_gate)
        {
            var (wall, now, before) = (clock.LocalMs, clock.GetMilliseconds(), clock.Estimate);
            ClockSample[] fresh =
                [.. _samples.Values.Where(one => now - one.At <= SampleLifetimeMs).Select(static one => one.Sample)];
            var (cluster, clocks) = (voters(), fresh.Length + 1);
            var after = clock.Estimate = ClockVote.Decide(before, now, wall - now, fresh, cluster);
            _reporter.Report(after, now, hasQuorum: clocks >= cluster.Quorum(clocks));
            if (after.Trust != before.Trust || HasStepped(before, after, now))
            {
                onChanged();
            }
        }
    }

    private static bool HasStepped(ClockEstimate before, ClockEstimate after, long now)
    {
        return Math.Abs(after.EarliestOffset - before.EarliestOffset) > ClockVote.ToleranceMs
            || Confirmed(after) - Confirmed(before) > ClockVote.ToleranceMs;

        long Confirmed(ClockEstimate one) => Math.Min(now + one.EarliestOffset - one.ConfirmedLag, one.ConfirmedUntil);
    }
}
