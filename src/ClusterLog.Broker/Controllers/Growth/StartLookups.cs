using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>
/// The offsets that clients have recently looked up in grown topics. A consumer does not tell its coordinator where it
/// starts without a committed offset, but it has to ask the partition's leader for that offset. Thread safe.
/// </summary>
internal sealed class StartLookups(TimeProvider time)
{
    /// <summary>Beyond this, all are forgotten. Their groups then wait for a commit or a timeout.</summary>
    private const int EntriesMax = 50_000;

    /// <summary>A client may ask for the end first, and then for its start.</summary>
    private const long SettleMs = 500;

    /// <summary>Allows for the time that a question took to arrive.</summary>
    private const long SlackMs = 500;

    private readonly Lock _lock = new();
    private readonly Dictionary<(GroupId Partition, int Client), Lookups> _entries = [];

    public void Add(GroupId partition, string client, bool isEnd)
    {
        var now = time.GetMilliseconds();
        lock (_lock)
        {
            if (_entries.Count == EntriesMax)
            {
                _entries.Clear();
            }

            var key = KeyOf(partition, client);
            var known = _entries.GetValueOrDefault(key);
            _entries[key] = isEnd ? known with { EndAt = now } : known with { OtherAt = now };
        }
    }

    /// <summary>Whether the client has asked for the end, and for nothing else, since it got the partition.</summary>
    public bool StartsAtEnd(GroupId partition, string client, long assignedMs)
    {
        var now = time.GetMilliseconds();
        var since = now - assignedMs - SlackMs;
        lock (_lock)
        {
            var known = _entries.GetValueOrDefault(KeyOf(partition, client));
            var askedForOther = known.OtherAt >= since;
            return known.EndAt >= since && known.EndAt <= now - SettleMs && !askedForOther;
        }
    }

    // A hash, because a client's name can have 32 KiB.
    private static (GroupId, int) KeyOf(GroupId partition, string client) =>
        (partition, client.GetHashCode(StringComparison.Ordinal));

    private readonly record struct Lookups(long? EndAt, long? OtherAt);
}
