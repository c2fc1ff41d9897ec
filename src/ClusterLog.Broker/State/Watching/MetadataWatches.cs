using System.Collections.Concurrent;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Watching;

/// <summary>
/// Clients that wait for the metadata, or who leads what, to change. Costs nothing while nothing does. Changes are gathered for a
/// few milliseconds, and then those whom they concern are woken. Safe to use from any thread; whoever tells of a change never waits.
/// </summary>
internal sealed class MetadataWatches : IAsyncDisposable
{
    /// <summary>After this time those who wait hear of a change, and of all that has come meanwhile: leaders go by hundreds.</summary>
    public static readonly TimeSpan GatherTime = TimeSpan.FromMilliseconds(5);

    private readonly Lock _lock = new();
    private readonly ChangeStamps _stamps = new();
    private readonly WaitingWatches _waiting = new();
    private readonly ConcurrentQueue<GroupId> _led = new();
    private readonly ITimer _timer;
    private MetadataSnapshot _newest = MetadataSnapshot.Empty;
    private long _toldUpTo;
    private int _isTimerSet;
    private bool _isStopped;

    /// <param name="source">Names this life of this broker: what another gave out means nothing here.</param>
    /// <param name="leaders">Tells of leaders that have changed.</param>
    /// <param name="time">The clock.</param>
    public MetadataWatches(long source, LeaderTable leaders, TimeProvider time)
    {
        Source = source;
        _timer = time.CreateTimer(_ => Tell(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        leaders.OnChanged = OnLeaderChanged;
    }

    public long Source { get; }

    /// <summary>There is a newer snapshot. One caller at a time.</summary>
    public void OnSnapshot(MetadataSnapshot snapshot)
    {
        var before = Interlocked.Exchange(ref _newest, snapshot);
        if (!ReferenceEquals(before.Topics, snapshot.Topics) || !ReferenceEquals(before.Brokers, snapshot.Brokers))
        {
            SetTimer();
        }
    }

    /// <summary>
    /// What has changed since the watch's last answer. Where nothing has and it may wait, null, and it is woken when something
    /// does, until it leaves.
    /// </summary>
    public MetadataChanges? ReadOrWait(MetadataWatch watch)
    {
        lock (_lock)
        {
            var changes = Read(watch);
            if (!changes.IsEmpty || watch.MaxWait == TimeSpan.Zero || _isStopped)
            {
                return changes;
            }

            _waiting.Add(watch);
            return null;
        }
    }

    /// <summary>What has changed since the watch's last answer, perhaps nothing.</summary>
    public MetadataChanges Read(MetadataWatch watch)
    {
        lock (_lock)
        {
            var since = watch.Source == Source ? watch.Since : 0;
            if (since == 0 || watch.NewTopics.Count > 0 || watch.MaxWait == TimeSpan.Zero)
            {
                // Who hears of something for the first time, or does not wait, hears what it is now: it may just have been created.
                Look();
            }

            return _stamps.Since(since, watch.Topics, watch.NewTopics);
        }
    }

    /// <summary>The watch waits no longer.</summary>
    public void Leave(MetadataWatch watch)
    {
        lock (_lock)
        {
            _waiting.Remove(watch);
        }
    }

    /// <summary>Wakes all who wait, and lets nobody wait any more.</summary>
    public void Stop()
    {
        lock (_lock)
        {
            _isStopped = true;
            _waiting.Wake();
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _timer.DisposeAsync();

    private void OnLeaderChanged(GroupId group)
    {
        _led.Enqueue(group);
        SetTimer();
    }

    private void SetTimer()
    {
        if (Interlocked.Exchange(ref _isTimerSet, 1) == 0)
        {
            _timer.Change(GatherTime, Timeout.InfiniteTimeSpan);
        }
    }

    private void Tell()
    {
        // What comes from here on sets the timer again, whether this look sees it or not.
        Interlocked.Exchange(ref _isTimerSet, 0);
        lock (_lock)
        {
            Look();
            if (_stamps.HaveBrokersChangedSince(_toldUpTo))
            {
                _waiting.Wake();
            }
            else
            {
                _waiting.Wake(_stamps.NamesSince(_toldUpTo), _stamps.HasAnySince(_toldUpTo));
            }

            _toldUpTo = _stamps.Now;
        }
    }

    private void Look()
    {
        var led = new HashSet<GroupId>();
        while (_led.TryDequeue(out var group))
        {
            led.Add(group);
        }

        _stamps.Look(Volatile.Read(ref _newest), led);
    }
}
