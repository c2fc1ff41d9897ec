namespace ClusterLog.Kafka.Connections;

/// <summary>The topics whose partition counts a connection's client may have cached. Thread safe.</summary>
internal sealed class KnownTopics
{
    /// <summary>Beyond this, the client is taken to know every topic.</summary>
    private const int CountMax = 1_000;

    private readonly Lock _lock = new();

    // Hashes, so that the names cost nothing. A collision only closes one more connection.
    private readonly HashSet<int> _hashes = [];

    public void Add(string topic)
    {
        lock (_lock)
        {
            if (_hashes.Count < CountMax)
            {
                _hashes.Add(topic.GetHashCode(StringComparison.Ordinal));
            }
        }
    }

    public bool MayContain(string topic)
    {
        lock (_lock)
        {
            return _hashes.Count == CountMax || _hashes.Contains(topic.GetHashCode(StringComparison.Ordinal));
        }
    }
}
