using System.Runtime.InteropServices;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>
/// The partitions that one connection keeps fetching. One that is read to its end leaves a wait behind, and is not read
/// again until that wakes, in this request or a later one. One request at a time; see <see cref="TryEnter"/>.
/// </summary>
internal sealed class FetchSet(ByteBudget budget, TimeProvider time)
{
    private const int PartitionBytes = 320;

    /// <summary>What wakes no wait, such as a new log start, is noticed after this long.</summary>
    private static readonly TimeSpan RereadInterval = TimeSpan.FromSeconds(10);

    /// <summary>The same for a consumer with a rack, whose follower may have lost its leader.</summary>
    private static readonly TimeSpan RackRereadInterval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<(string Topic, int Partition), WatchedPartition> _all = [];
    private readonly List<WatchedPartition> _active = [];
    private readonly List<WatchedPartition> _reported = [];
    private long _turns;
    private long _request;
    private long _rereadAt;
    private bool _reportsAll;
    private (object? Rights, bool IsUncommitted, string? Rack) _view;

    // These are shared with other threads.
    private readonly Lock _gate = new();
    private readonly List<WatchedPartition> _woken = [];
    private FetchWait? _wait;
    private long _reservedBytes;
    private bool _isInUse;
    private bool _isClosed;

    /// <summary>The partitions that the current round reads, in order.</summary>
    public IReadOnlyList<WatchedPartition> Active => _active;

    /// <summary>Those that <see cref="Replace"/> was given; otherwise those that this request has read.</summary>
    public IReadOnlyList<WatchedPartition> Reported => _reported;

    public static long SizeOf(string topic) => PartitionBytes + (sizeof(char) * topic.Length);

    /// <summary>Starts a request. False if another is running, or if the broker has no room for the set.</summary>
    public bool TryEnter(long bytes)
    {
        lock (_gate)
        {
            // Collections do not shrink, so neither does the reservation.
            if (_isInUse || _isClosed || (bytes > _reservedBytes && !budget.TryTake(bytes - _reservedBytes)))
            {
                return false;
            }

            _reservedBytes = Math.Max(_reservedBytes, bytes);
            _isInUse = true;
        }

        _request++;
        _reported.Clear();
        _reportsAll = false;
        return true;
    }

    public void Exit()
    {
        lock (_gate)
        {
            _isInUse = false;
            _wait = null;
            ReleaseIfClosed();
        }
    }

    /// <summary>The connection has closed. Any thread.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            ReleaseIfClosed();
        }
    }

    /// <summary>Makes it hold exactly these partitions. False if one is repeated.</summary>
    public bool Replace(ReadOnlySpan<FetchPartition> partitions)
    {
        var before = _turns;
        _reportsAll = true;
        foreach (ref readonly var wanted in partitions)
        {
            _reported.Add(Update(wanted));
        }

        foreach (var (key, partition) in _all)
        {
            if (partition.Turn <= before)
            {
                Remove(key.Topic, key.Partition);
            }
        }

        _active.RemoveAll(static one => one.IsRemoved);
        return _all.Count == partitions.Length;
    }

    /// <summary>Adds or changes a partition, and gives it the last turn.</summary>
    public WatchedPartition Update(in FetchPartition wanted)
    {
        var key = (wanted.Topic, wanted.Partition);
        var partition = CollectionsMarshal.GetValueRefOrAddDefault(_all, key, out var exists) ??= new(this);
        if (!exists || partition.Wanted.Offset != wanted.Offset || partition.Wanted.TopicId != wanted.TopicId)
        {
            Activate(partition);
        }

        partition.Wanted = wanted;
        partition.Turn = ++_turns;
        return partition;
    }

    public void Remove(string topic, int index)
    {
        if (_all.Remove((topic, index), out var partition))
        {
            partition.Remove();
        }
    }

    public void Clear()
    {
        foreach (var partition in _all.Values)
        {
            partition.Remove();
        }

        _all.Clear();
        _active.Clear();
    }

    /// <summary>Has every partition read again if its last result may no longer hold.</summary>
    /// <param name="rights">Another object whenever the ACLs change.</param>
    /// <param name="mayWait">False for a request that asks how things are now.</param>
    public void Revalidate(object rights, bool isUncommitted, string? rack, bool mayWait)
    {
        var interval = string.IsNullOrEmpty(rack) ? RereadInterval : RackRereadInterval;
        if (mayWait && _view == (rights, isUncommitted, rack) && time.GetElapsedTime(_rereadAt) < interval)
        {
            return;
        }

        _view = (rights, isUncommitted, rack);
        _rereadAt = time.GetTimestamp();
        foreach (var partition in _all.Values)
        {
            Activate(partition);
        }
    }

    /// <summary>Adds the partitions with news to <see cref="Active"/>. Any later news ends the wait.</summary>
    public void BeginRound(FetchWait wait)
    {
        lock (_gate)
        {
            _wait = wait;
            foreach (var partition in _woken)
            {
                Activate(partition);
            }

            _woken.Clear();
        }

        _active.RemoveAll(static one => one.IsRemoved);
        _active.Sort(static (one, other) => one.Turn.CompareTo(other.Turn));
    }

    /// <param name="results">One for each of <see cref="Active"/>.</param>
    public void EndRound(IReadOnlyList<FetchedPartition> results)
    {
        for (var i = 0; i < _active.Count; i++)
        {
            var partition = _active[i];
            var result = results[i];
            var end = _view.IsUncommitted ? result.HighWatermark : result.StableOffset;
            partition.IsActive = result.Error != ErrorCode.None || result.Follower != 0
                || partition.Wanted.Offset < end;
            partition.Result = result.Batches.Count > 0 ? result : result with { Batches = [] };
            if (!_reportsAll && partition.ReadBy != _request)
            {
                partition.ReadBy = _request;
                _reported.Add(partition);
            }
        }

        _active.RemoveAll(static one => !one.IsActive);
    }

    /// <summary>Any thread.</summary>
    public void OnNews(WatchedPartition partition)
    {
        FetchWait? wait;
        lock (_gate)
        {
            _woken.Add(partition);
            wait = _wait;
        }

        wait?.Wake();
    }

    private void Activate(WatchedPartition partition)
    {
        if (!partition.IsActive)
        {
            partition.IsActive = true;
            _active.Add(partition);
        }
    }

    // Idle partitions keep their ended waits, and so this object, for a while.
    private void ReleaseIfClosed()
    {
        if (!_isClosed || _isInUse)
        {
            return;
        }

        Clear();
        _all.TrimExcess();
        foreach (var list in new[] { _active, _reported, _woken })
        {
            list.Clear();
            list.TrimExcess();
        }

        _view = default;
        budget.Give(_reservedBytes);
        _reservedBytes = 0;
    }
}
