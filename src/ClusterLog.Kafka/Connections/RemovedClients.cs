using ClusterLog.Broker.Services;
using ClusterLog.Raft;

namespace ClusterLog.Kafka.Connections;

/// <summary>
/// The clients that this broker has told of their removal from a classic group, and that have not rejoined. A client
/// is known by its user, client id and host, so that the knowledge outlasts its connection. Thread safe.
/// </summary>
internal sealed class RemovedClients
{
    /// <summary>Only clients that ended without rejoining add up. Beyond this, the oldest is forgotten.</summary>
    public const int ClientsMax = 4_096;

    private readonly Lock _lock = new();
    private readonly OrderedDictionary<(string User, string Client, string Group), LogIndex> _joinedAt = [];

    /// <param name="joinedAt">The metadata version at its last join; zero if unknown.</param>
    public void Add(Caller caller, string group, LogIndex joinedAt)
    {
        var key = KeyOf(caller, group);
        lock (_lock)
        {
            // Several consumers of a process can share a client id.
            if (_joinedAt.Remove(key, out var other) && other < joinedAt)
            {
                joinedAt = other;
            }

            _joinedAt.Add(key, joinedAt);
            if (_joinedAt.Count > ClientsMax)
            {
                _joinedAt.RemoveAt(0);
            }
        }
    }

    public void Remove(Caller caller, string group)
    {
        lock (_lock)
        {
            _joinedAt.Remove(KeyOf(caller, group));
        }
    }

    /// <summary>The metadata version at a removed client's last join; null if it was not removed.</summary>
    public LogIndex? FindJoin(Caller caller, string group)
    {
        lock (_lock)
        {
            return _joinedAt.TryGetValue(KeyOf(caller, group), out var joinedAt) ? joinedAt : null;
        }
    }

    private static (string, string, string) KeyOf(Caller caller, string group) =>
        (caller.Principal.Name, caller.Holder, group);
}
