using System.Collections.Concurrent;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Queues;

/// <summary>
/// The loop of a <see cref="Receiver"/>. While records are wanted it keeps a poll at each broker that leads partitions
/// of the subscription, and hands out what they give.
/// </summary>
internal sealed partial class PollLoop : IAsyncDisposable
{
    private readonly Lock _stopGate = new();
    private readonly ConcurrentQueue<LeasePoll> _answered = new();
    private readonly HashSet<Task> _running = [];
    private readonly CancellationTokenSource _stopping;
    private readonly AsyncSignal _signal = new();
    private readonly ClusterAccess _access;
    private readonly string _subscription;
    private readonly ReceiverOptions _options;
    private readonly LeaseTable _leases;
    private readonly LeaseReaders _readers;
    private readonly LeaseKeeper _keeper;
    private readonly PolledTopics _topics;
    private readonly Reservations _reservations;
    private readonly ITimer _timer;
    private readonly Task _run;
    private ClusterLogException? _lastError;

    // Each partition is being asked, so nothing more can be before an answer wakes the loop.
    private volatile bool _isAskingAll;
    private volatile bool _hasNoCredit;

    public PollLoop(
        ClusterAccess access, string subscription, ReceiverOptions options, LeaseKeeper keeper, LeaseReaders readers)
    {
        (_access, _subscription, _options) = (access, subscription, options);
        (_keeper, _leases, _readers) = (keeper, keeper.Leases, readers);
        _decoder = new LeaseDecoder { KeepsOrder = options.KeyBatches };
        _topics = new PolledTopics(access, subscription, _signal.Set);
        _reservations = new Reservations(access, subscription, isConsumer: options.Priority is not null);
        _stopping = CancellationTokenSource.CreateLinkedTokenSource(access.Stopping);
        _timer = access.Time.CreateTimer(
            static state => ((AsyncSignal)state!).Set(), _signal, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        access.Metadata.Changed += _signal.Set;
        readers.Abandoned += _signal.Set;
        keeper.Requeued += _signal.Set;
        _run = Task.Run(RunAsync);
    }

    /// <inheritdoc cref="PolledTopics.AreAcksAwaited"/>
    public bool AreAcksAwaited => _topics.AreAcksAwaited;

    /// <summary>Somebody wants records, or there is more room for them. Any thread.</summary>
    /// <param name="hasDeadline">Whether it is somebody who has to be sent away at some time.</param>
    public void Look(bool hasDeadline)
    {
        _hasNoCredit = false;
        if (hasDeadline || !_isAskingAll)
        {
            _signal.Set();
        }
    }

    /// <inheritdoc cref="Receiver.ReportNoCredit"/>
    public void ReportNoCredit()
    {
        _hasNoCredit = true;
        if (!_reservations.IsEmpty)
        {
            _signal.Set();
        }
    }

    /// <inheritdoc cref="Receiver.StopReceivingAsync"/>
    public Task StopAsync()
    {
        // The source is disposed only after the loop has ended.
        lock (_stopGate)
        {
            return _run.IsCompleted ? _run : Task.WhenAll(_stopping.CancelAsync(), _run);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync().ConfigureAwait(false);
        await _timer.DisposeAsync().ConfigureAwait(false);
        lock (_stopGate)
        {
            _stopping.Dispose();
        }
    }

    private async Task RunAsync()
    {
        Exception? failure = null;
        try
        {
            await ProcessAsync(_stopping.Token).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            // Not swallowed: whoever wants records gets it.
            failure = error is OperationCanceledException ? null : _options.IsDeleted ? Deleted() : error;
        }

        _readers.Close(failure ?? new ObjectDisposedException(ObjectNames.Worker));
        _access.Metadata.Changed -= _signal.Set;
        _underWay.ForEach(static poll => poll.Interrupt());
        while (true)
        {
            _running.RemoveWhere(static task => task.IsCompleted);
            while (_answered.TryDequeue(out var poll))
            {
                _reservations.Note(poll);
                TakeLeases(poll);
            }

            // After each answer, so that a slow leader does not hold up the records of the others.
            _keeper.ReturnWaiting();
            ReleaseReservations();
            if (_running.Count == 0)
            {
                return;
            }

            await Task.WhenAny(_running).ConfigureAwait(false);
        }
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        // Stopping is a signal, because an exception for each stateless request would be slow.
        using var stop = cancellationToken.Register(_signal.Set);
        await _topics.OpenAsync(_options.Topic, cancellationToken).ConfigureAwait(false);
        while (!cancellationToken.IsCancellationRequested)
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
            var wanted = Math.Min(_readers.Wanted, _options.InFlightMax - _leases.Count);
            var wakeAt = wanted > 0 ? StartPolls(wanted, now) : EndPolls(now);
            Arm(now, wakeAt);
            await _signal.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }

    private ClusterLogException Deleted() =>
        new(ErrorCode.UnknownSubscription, $"Subscription '{_subscription}' was deleted.");

    /// <summary>Whether a reader's time is over, and there is nothing for it.</summary>
    private bool IsInVain(LeaseReader reader, long now) =>
        now >= reader.EndsAt && (_leases.Count >= _options.InFlightMax || _topics.WereEmptyAt(reader.StartedAt));

    private void Arm(long now, long wakeAt)
    {
        // Also for those whose time is over: they may still have to learn that a topic is gone.
        var next = Math.Min(wakeAt, _readers.NextEnd(now) ?? long.MaxValue);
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
