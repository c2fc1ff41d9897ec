using System.Collections.Concurrent;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol.Threads;

namespace ClusterLog.Client.Producing;

/// <summary>
/// The one thread of control that sends a producer's batches and takes their answers. It visits a partition when it is
/// woken for it, or when its time has come. It runs on the pool, but for batches that are alone (<see cref="OnAppended"/>).
/// </summary>
internal sealed class SenderLoop : IAsyncDisposable
{
    /// <summary>A metadata change scans all senders. The next scan waits 1 ms for this many of them.</summary>
    private const int SendersPerPauseMs = 100;

    private static readonly TimeSpan ExpiryInterval = TimeSpan.FromSeconds(1);

    // Both checks visit every sender, so their intervals grow to keep them at about a hundredth of a core.
    private static readonly TimeSpan ExpiryIntervalPerSender = TimeSpan.FromMicroseconds(200);
    private static readonly TimeSpan LeaderlessPausePerSender = TimeSpan.FromMicroseconds(200);
    private static readonly TimeSpan StallIntervalPerSender = TimeSpan.FromMicroseconds(40);

    private readonly ConcurrentQueue<PartitionSender> _dirty = new();
    private readonly ConcurrentQueue<PartitionSender> _added = new();
    private readonly List<PartitionSender> _senders = [];
    private readonly PriorityQueue<PartitionSender, long> _schedule = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly LoopSignal _signal = new();
    private readonly ClusterAccess _access;
    private readonly ITimer _timer;
    private readonly TimeSpan _expiryIntervalMax;
    private readonly Task _run;
    private Func<bool, ClusterLogException> _endError;
    private PartitionSender? _alone;
    private long _nextExpiry;
    private long _nextStallCheck = long.MaxValue;
    private long _nextScan = long.MinValue;
    private int _hasNews;

    public SenderLoop(ClusterAccess access, TimeSpan deliveryTimeout, Func<bool, ClusterLogException> endError)
    {
        _access = access;
        _endError = endError;
        _expiryIntervalMax = deliveryTimeout / 10;
        _nextExpiry = access.Time.GetTimestamp() + GetExpiryInterval();
        _timer = access.Time.CreateTimer(
            static state => ((LoopSignal)state!).Give(), _signal, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        access.Metadata.Changed += OnMetadataChanged;
        _run = Task.Run(RunAsync);
    }

    /// <summary>What the senders send through.</summary>
    public TurnWrites Writes { get; } = new();

    /// <summary>The least pause of a partition without a leader, unless it gets one.</summary>
    public TimeSpan LeaderlessPauseMin => Scale(TimeSpan.Zero, LeaderlessPausePerSender);

    /// <summary>Makes a partition's sender known. Any thread, before it is first woken.</summary>
    public void Add(PartitionSender sender) => _added.Enqueue(sender);

    /// <summary>Has the partition visited soon. Any thread.</summary>
    /// <param name="sender">The partition's.</param>
    /// <param name="handoff">Of the calling loop, if it can spare its thread.</param>
    public void Wake(PartitionSender sender, Handoff? handoff = null)
    {
        if (sender.TryMarkDirty())
        {
            _dirty.Enqueue(sender);
            _signal.Give(handoff);
        }
    }

    /// <summary>
    /// A batch may be due. One that is alone is sent by the caller, where the loop waits: that takes about as long as to wake it. Any thread.
    /// </summary>
    public void OnAppended(PartitionSender sender, bool isAlone)
    {
        if (isAlone && _signal.TryWake())
        {
            _alone = sender;
            _signal.ExecuteForCaller();
        }
        else
        {
            Wake(sender);
        }
    }

    /// <summary>Fails what has not been delivered, and ends.</summary>
    public async ValueTask DisposeAsync()
    {
        _access.Metadata.Changed -= OnMetadataChanged;
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _run.ConfigureAwait(false);
        await _timer.DisposeAsync().ConfigureAwait(false);
        _stopping.Dispose();
    }

    private void OnMetadataChanged()
    {
        Volatile.Write(ref _hasNews, 1);
        _signal.Give();
    }

    private async Task RunAsync()
    {
        try
        {
            await ProcessAsync(_stopping.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The producer has been disposed.
        }
        catch (Exception error)
        {
            // A fault of ours. Nobody else would tell the callers that their records are not sent.
            ProducingLog.LoopFailed(_access.Logger, error);
            _endError = isOutcomeUnknown =>
                new ClusterLogException("The producer has failed.", error) { IsOutcomeUnknown = isOutcomeUnknown };
        }

        // Handlers are called, and it may have failed on a thread of the application.
        await Handoff.ToPool();
        TakeAdded();
        foreach (var sender in _senders)
        {
            sender.Abort(_endError);
        }
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        using var stopping = _signal.GiveOn(cancellationToken);
        while (true)
        {
            if (_alone is { } sender)
            {
                SendAlone(sender);
            }
            else
            {
                cancellationToken.ThrowIfCancellationRequested();
                TakeTurn();
            }

            await _signal.WaitAsync().ConfigureAwait(false);
        }
    }

    /// <summary>On a thread of the application, within its call: which may hold locks that its handlers take.</summary>
    private void SendAlone(PartitionSender sender)
    {
        _alone = null;
        if (!sender.TrySendAlone(_access.Time.GetTimestamp()))
        {
            Wake(sender);
        }
    }

    private void TakeTurn()
    {
        TakeAdded();
        var now = _access.Time.GetTimestamp();
        while (_dirty.TryDequeue(out var sender))
        {
            Visit(sender, now);
        }

        VisitWaiting(now);
        VisitScheduled(now);
        Writes.Flush();
        CheckStalls(now);
        Arm(now);
    }

    private void TakeAdded()
    {
        while (_added.TryDequeue(out var sender))
        {
            _senders.Add(sender);
        }
    }

    /// <summary>There may be another leader for those that wait for one.</summary>
    private void VisitWaiting(long now)
    {
        if (now < _nextScan || Interlocked.Exchange(ref _hasNews, 0) == 0)
        {
            return;
        }

        _nextScan = now + _access.Time.ToTimestamps(TimeSpan.FromMilliseconds(_senders.Count / SendersPerPauseMs));
        foreach (var sender in _senders)
        {
            if (sender.AwaitsLeader(now))
            {
                Visit(sender, now);
            }
        }
    }

    private void VisitScheduled(long now)
    {
        if (now >= _nextExpiry)
        {
            _nextExpiry = now + GetExpiryInterval();
            _access.Metadata.KeepFresh();
            foreach (var sender in _senders)
            {
                sender.ExpireOverdue(now);
                Visit(sender, now);
            }
        }

        while (_schedule.TryPeek(out var sender, out var time) && time <= now)
        {
            _schedule.Dequeue();
            if (sender.ScheduledAt == time)
            {
                sender.ScheduledAt = long.MaxValue;
                Visit(sender, now);
            }
        }
    }

    private void Visit(PartitionSender sender, long now)
    {
        var wakeAt = sender.Advance(now);
        ScheduleStallCheck(sender, now);
        if (wakeAt < sender.ScheduledAt)
        {
            sender.ScheduledAt = wakeAt;
            _schedule.Enqueue(sender, wakeAt);
        }
    }

    private void CheckStalls(long now)
    {
        if (now < _nextStallCheck)
        {
            return;
        }

        _nextStallCheck = long.MaxValue;
        foreach (var sender in _senders)
        {
            if (sender.AwaitsResponse)
            {
                sender.CheckStall(now);
                ScheduleStallCheck(sender, now);
            }
        }
    }

    private void ScheduleStallCheck(PartitionSender sender, long now)
    {
        if (_nextStallCheck == long.MaxValue && sender.AwaitsResponse)
        {
            _nextStallCheck = now + _access.Time.ToTimestamps(Scale(StallMonitor.Interval, StallIntervalPerSender));
        }
    }

    private long GetExpiryInterval()
    {
        var interval = Scale(ExpiryInterval, ExpiryIntervalPerSender);
        return _access.Time.ToTimestamps(interval < _expiryIntervalMax ? interval : _expiryIntervalMax);
    }

    private TimeSpan Scale(TimeSpan least, TimeSpan perSender) =>
        TimeSpan.FromTicks(Math.Max(least.Ticks, perSender.Ticks * _senders.Count));

    private void Arm(long now)
    {
        var next = _schedule.TryPeek(out _, out var time) ? Math.Min(time, _nextExpiry) : _nextExpiry;
        if (now < _nextScan && Volatile.Read(ref _hasNews) != 0)
        {
            next = Math.Min(next, _nextScan);
        }

        var wait = TimeSpan.FromSeconds(Math.Max(0, Math.Min(next, _nextStallCheck) - now) / (double)_access.Time.TimestampFrequency);
        _timer.Change(TimerDelay.RoundUp(wait), Timeout.InfiniteTimeSpan);
    }
}
