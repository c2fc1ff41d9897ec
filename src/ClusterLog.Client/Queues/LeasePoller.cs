using System.Collections.Concurrent;
using ClusterLog.Client.Connections;

namespace ClusterLog.Client.Queues;

/// <summary>
/// Gets records of a subscription, as many as are wanted: one loop keeps a long poll at each broker that leads partitions of its topics, and
/// hands out what they give.
/// </summary>
internal sealed partial class LeasePoller : IAsyncDisposable
{
    private readonly ConcurrentQueue<LeasePoll> _answered = new();
    private readonly HashSet<Task> _running = [];
    private readonly CancellationTokenSource _stopping;
    private readonly AsyncSignal _signal = new();
    private readonly ClusterAccess _access;
    private readonly string _subscription;
    private readonly WorkerOptions _options;
    private readonly LeaseTable _leases;
    private readonly LeaseReaders _readers;
    private readonly Action _onSooner;
    private readonly PolledTopics _topics;
    private readonly ITimer _timer;
    private readonly Task _run;
    private ClusterLogException? _lastError;
    private int _disposed;

    // Each partition is being asked, so nothing more can be before an answer wakes the loop.
    private volatile bool _isAskingAll;

    /// <param name="access">The cluster.</param>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="options">Those of the worker.</param>
    /// <param name="leases">Where the records go.</param>
    /// <param name="readers">Who wants them.</param>
    /// <param name="onSooner">Told when leases have come that are to be looked at sooner than those before.</param>
    public LeasePoller(
        ClusterAccess access, string subscription, WorkerOptions options, LeaseTable leases, LeaseReaders readers, Action onSooner)
    {
        (_access, _subscription, _options, _leases, _readers, _onSooner) = (access, subscription, options, leases, readers, onSooner);
        _topics = new PolledTopics(access, subscription, _signal.Set);
        _stopping = CancellationTokenSource.CreateLinkedTokenSource(access.Stopping);
        _timer = access.Time.CreateTimer(
            static state => ((AsyncSignal)state!).Set(), _signal, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        access.Metadata.Changed += _signal.Set;
        _run = Task.Run(RunAsync);
    }

    /// <inheritdoc cref="PolledTopics.AreAcksAwaited"/>
    public bool AreAcksAwaited => _topics.AreAcksAwaited;

    /// <summary>Somebody wants records, or there is more room for them. Any thread.</summary>
    /// <param name="hasDeadline">Whether it is somebody who has to be sent away at some time.</param>
    public void Look(bool hasDeadline)
    {
        if (hasDeadline || !_isAskingAll)
        {
            _signal.Set();
        }
    }

    /// <summary>
    /// Gets no more. Waits for the polls that are under way, half a second at most if brokers answer at all: what they still give waits among the
    /// leases then.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
        {
            return;
        }

        await _stopping.CancelAsync().ConfigureAwait(false);
        await _run.ConfigureAwait(false);
        _access.Metadata.Changed -= _signal.Set;
        await _timer.DisposeAsync().ConfigureAwait(false);
        _stopping.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            await ProcessAsync(_stopping.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            _readers.Close(new ObjectDisposedException(nameof(Worker)));
        }
        catch (Exception error)
        {
            // Not swallowed: whoever wants records gets it.
            _readers.Close(error);
        }

        await Task.WhenAll(_running).ConfigureAwait(false);
        foreach (var poll in _answered)
        {
            TakeLeases(poll);
        }

        await Task.WhenAll(_running).ConfigureAwait(false);
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        await _topics.OpenAsync(cancellationToken).ConfigureAwait(false);
        while (true)
        {
            _isAskingAll = false;
            TakeTopics();
            while (_answered.TryDequeue(out var poll))
            {
                Take(poll);
            }

            _running.RemoveWhere(static task => task.IsCompleted);
            var now = _access.Time.GetTimestamp();
            _readers.Serve();
            _readers.SendAway(reader => IsInVain(reader, now));
            if (_lastError is { } error)
            {
                _readers.Fail(endedBy: now - _access.Time.ToTimestamps(_access.Options.RequestTimeout), error);
            }

            LookForTopics(now, cancellationToken);
            StartPolls(now);
            Arm(now);
            await _signal.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Whether a reader's time is over, and there is nothing for it.</summary>
    private bool IsInVain(LeaseReader reader, long now) =>
        now >= reader.EndsAt && (_leases.Count >= _options.InFlightMax || _topics.WereEmptyAt(reader.StartedAt));

    private void Arm(long now)
    {
        // Also for those whose time is over: they may still have to learn that a topic is gone.
        var next = _readers.NextEnd(now) ?? long.MaxValue;
        next = _topics.NextLookAt > now && _readers.Wanted > 0 ? Math.Min(next, _topics.NextLookAt) : next;
        foreach (var partition in _topics.Partitions)
        {
            next = partition.PausedUntil > now ? Math.Min(next, partition.PausedUntil) : next;
        }

        if (next != long.MaxValue)
        {
            _timer.Change(_access.Time.GetTimeUntil(next), Timeout.InfiniteTimeSpan);
        }
    }
}
