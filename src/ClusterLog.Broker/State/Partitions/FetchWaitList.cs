namespace ClusterLog.Broker.State.Partitions;

/// <summary>The fetches that wait for new records of one partition. Owned by the group's shard.</summary>
internal sealed class FetchWaitList
{
    private const int WaitsBeforePruningMin = 16;

    private readonly List<FetchWait> _waits = [];
    private int _waitsBeforePruning = WaitsBeforePruningMin;

    /// <summary>How many waits it lists, those among them that are over and not dropped yet.</summary>
    public int Count => _waits.Count;

    /// <summary>Adds someone to be woken once there is more to read, or leadership moves.</summary>
    public void Add(FetchWait wait)
    {
        if (_waits.Count >= _waitsBeforePruning)
        {
            // Only when the list has doubled: with thousands that wait, looking at all for each would cost their square.
            _waits.RemoveAll(static gone => gone.IsOver);
            _waitsBeforePruning = Math.Max(WaitsBeforePruningMin, 2 * _waits.Count);
        }

        _waits.Add(wait);
    }

    public void WakeAll()
    {
        foreach (var wait in _waits)
        {
            wait.Wake();
        }

        _waits.Clear();
        _waitsBeforePruning = WaitsBeforePruningMin;
    }
}
