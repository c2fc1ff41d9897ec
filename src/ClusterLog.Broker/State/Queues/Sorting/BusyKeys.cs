using ClusterLog.Broker.Foundation.Options;

namespace ClusterLog.Broker.State.Queues.Sorting;

/// <summary>
/// Records that are ready but for their key, of which another one is with somebody. Of each key the first ones are here; the log is
/// read again for the others when those are gone. Owned by its <see cref="Backlog"/>.
/// </summary>
internal sealed class BusyKeys(BacklogSizes sizes, Predicate<ulong> isHeldElsewhere)
{
    private readonly Dictionary<ulong, ReadyWindow> _waiting = [];
    private readonly HashSet<ulong> _picked = [];

    // Free keys that have none here, and more in the log: each with the horizon of its window.
    private readonly SortedSet<(long Horizon, ulong Key)> _unread = [];
    private readonly List<(long Horizon, ulong Key)> _filling = [];
    private long _count;

    /// <summary>From where the log has to be read; null where it has not.</summary>
    public long? Unread => _unread.Count > 0 ? _unread.Min.Horizon : null;

    /// <summary>Whether records may be waiting for a key.</summary>
    public bool HasWaitingFor(ulong key) => _waiting.ContainsKey(key);

    /// <summary>The keys for which records below an offset may be waiting, here or in the log.</summary>
    public IEnumerable<ulong> KeysBelow(long end) => _waiting
        .Where(waiting => (waiting.Value.TryPeek(out var first) ? first.Offset : waiting.Value.Horizon) < end)
        .Select(static waiting => waiting.Key);

    public bool IsPicked(ulong key) => _picked.Contains(key);

    /// <summary>A record is on its way to somebody, and its key is busy from now on.</summary>
    public void OnPicked(ulong key) => _picked.Add(key);

    /// <summary>It has arrived, or never will: whether the key is busy is for the queue to say.</summary>
    public void OnSettled(ulong key) => _picked.Remove(key);

    /// <summary>Whether a record has to wait for its key; then it is here, or will be found again.</summary>
    public bool Keep(in SortedRecord record, RunSet runs)
    {
        if (record.Key == 0)
        {
            return false;
        }

        var window = _waiting.GetValueOrDefault(record.Key);
        if (window is not null && record.Offset >= window.Horizon)
        {
            // Others of its key come before it, and are not here either.
            return true;
        }

        if (!IsBusy(record.Key, runs))
        {
            return false;
        }

        if (window is null)
        {
            window = _waiting[record.Key] = new ReadyWindow(sizes.OfKeyMax);
            window.PassTo(long.MaxValue);
        }

        _unread.Remove((window.Horizon, record.Key));
        Change(window, record, static (window, record) => window.Add(record));
        return true;
    }

    /// <summary>Takes out the next record of a key, if that is free and has any here.</summary>
    public bool TryTake(ulong key, RunSet runs, out SortedRecord record)
    {
        record = default;
        if (IsBusy(key, runs) || !_waiting.TryGetValue(key, out var window))
        {
            return false;
        }

        if (window.TryTake(out record))
        {
            _count--;
            return true;
        }

        if (window.Horizon == long.MaxValue)
        {
            _waiting.Remove(key);
        }
        else
        {
            _unread.Add((window.Horizon, key));
        }

        return false;
    }

    /// <inheritdoc cref="ReadyWindow.BeginFill"/>
    public void BeginFill(long first, long end)
    {
        _filling.AddRange(_unread.GetViewBetween((first, 0), (end - 1, ulong.MaxValue)));
        foreach (var (_, key) in _filling)
        {
            _waiting[key].BeginFill(first, end);
        }
    }

    /// <inheritdoc cref="ReadyWindow.Fill"/>
    public void Fill(in SortedRecord record)
    {
        if (_filling.Count > 0 && _waiting.TryGetValue(record.Key, out var window))
        {
            Change(window, record, static (window, record) => window.Fill(record));
        }
    }

    /// <summary>All records of the part that was read are here.</summary>
    /// <param name="readyHorizon">What lies beyond it comes of itself.</param>
    /// <param name="keys">Gets the keys that were waited for.</param>
    public void EndFill(long readyHorizon, List<ulong> keys)
    {
        foreach (var unread in _filling)
        {
            _unread.Remove(unread);
            var window = _waiting[unread.Key];
            window.EndFill();
            if (window.Horizon >= readyHorizon)
            {
                window.PassTo(long.MaxValue);
            }

            keys.Add(unread.Key);
        }

        _filling.Clear();
    }

    private bool IsBusy(ulong key, RunSet runs) => _picked.Contains(key) || runs.IsHeld(key) || isHeldElsewhere(key);

    private void Change(ReadyWindow window, in SortedRecord record, Action<ReadyWindow, SortedRecord> change)
    {
        _count -= window.Count;
        change(window, record);
        if (_count + window.Count > sizes.OfKeysMax && window.Count > 1)
        {
            window.Cut(1);
        }

        _count += window.Count;
    }
}
