namespace ClusterLog.Broker.State.Quotas;

/// <summary>Usage by user. An entry outlives its connections until its buckets refill, so reconnecting gains nothing. Thread-safe.</summary>
internal sealed class UsageTable(TimeProvider time)
{
    private const int PruneCountMin = 64;

    private readonly Lock _lock = new();
    private Dictionary<string, UserUsage> _users = [];
    private int _pruneCount = PruneCountMin;

    /// <summary>Counts a connection. Returns null if the user is at the limit; a limit of 0 is unlimited.</summary>
    public UserUsage? TryConnect(string user, long connectionsMax)
    {
        lock (_lock)
        {
            if (_users.Count >= _pruneCount)
            {
                _users = _users.Where(static pair => !pair.Value.IsIdle).ToDictionary();
                _pruneCount = Math.Max(PruneCountMin, 2 * _users.Count);
            }

            var usage = _users.GetValueOrDefault(user) ?? (_users[user] = new(time));
            if (connectionsMax > 0 && usage.Connections >= connectionsMax)
            {
                return null;
            }

            usage.Connections++;
            return usage;
        }
    }

    public void Disconnect(UserUsage usage)
    {
        lock (_lock)
        {
            usage.Connections--;
        }
    }
}
