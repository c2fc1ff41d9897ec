namespace ClusterLog.Broker.State.Partitions;

/// <content>Consumers that wait for more.</content>
internal sealed partial class Partition
{
    private const int WaitsBeforePruningMin = 16;

    private readonly List<FetchWait> _waits = [];
    private int _waitsBeforePruning = WaitsBeforePruningMin;

    /// <summary>How many waits it lists, those among them that are over and not dropped yet.</summary>
    public int WaitCount => _waits.Count;

    /// <summary>Adds someone to be woken once there is more to read, or leadership moves.</summary>
    public void AddWait(FetchWait wait)
    {
        if (_waits.Count >= _waitsBeforePruning)
        {
            // Only when the list has doubled: with thousands that wait, looking at all for each would cost their square.
            _waits.RemoveAll(static gone => gone.IsOver);
            _waitsBeforePruning = Math.Max(WaitsBeforePruningMin, 2 * _waits.Count);
        }

        _waits.Add(wait);
    }

    private void WakeWaiters()
    {
        foreach (var wait in _waits)
        {
            wait.Wake();
        }

        _waits.Clear();
        _waitsBeforePruning = WaitsBeforePruningMin;
    }
}
