using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Shares;

/// <param name="User">Part of the key, so that nobody can take over another user's session.</param>
internal readonly record struct ShareSessionKey(string User, string Group, string Member);

/// <summary>The share sessions of one broker. Each belongs to the connection that opened it. Thread safe.</summary>
/// <param name="bytesMax">The memory of all sessions.</param>
internal sealed class ShareSessions(long bytesMax = ShareSessions.BytesMax)
{
    public const int BytesMax = 64 << 20;
    public const int SessionBytesMax = 2 << 20;
    public const int PerConnectionMax = 16;

    private readonly Lock _lock = new();
    private readonly Dictionary<ShareSessionKey, Entry> _entries = [];
    private readonly Dictionary<object, HashSet<ShareSessionKey>> _byConnection = [];
    private long _bytes;

    /// <summary>Opens a session, or restarts an existing one. <see cref="TryCharge"/> must follow.</summary>
    /// <exception cref="KafkaErrorException">The connection has too many.</exception>
    public ShareSession Open(ShareSessionKey key, object connection)
    {
        lock (_lock)
        {
            var owned = _byConnection.TryGetValue(connection, out var known) ? known : _byConnection[connection] = [];
            if (owned.Count >= PerConnectionMax && !owned.Contains(key))
            {
                throw new KafkaErrorException(
                    KafkaError.ShareSessionLimitReached, $"A connection can open {PerConnectionMax} share sessions.");
            }

            var session = Detach(key) ?? new(key.Group);
            session.Open();
            owned.Add(key);
            _entries.Add(key, new(session, owned));
            return session;
        }
    }

    /// <exception cref="KafkaErrorException">There is none.</exception>
    public ShareSession Find(ShareSessionKey key)
    {
        lock (_lock)
        {
            return _entries.GetValueOrDefault(key)?.Session ?? throw new KafkaErrorException(
                KafkaError.ShareSessionNotFound, "This broker has no share session for the member.");
        }
    }

    /// <summary>Accounts for a session's current size. False if it has grown beyond a limit and must close.</summary>
    public bool TryCharge(ShareSessionKey key)
    {
        lock (_lock)
        {
            if (!_entries.TryGetValue(key, out var entry))
            {
                return true;
            }

            var size = entry.Session.SizeBytes;
            var growth = size - entry.ChargedBytes;
            if (growth > 0 && (size > SessionBytesMax || _bytes + growth > bytesMax))
            {
                return false;
            }

            (entry.ChargedBytes, _bytes) = (size, _bytes + growth);
            return true;
        }
    }

    /// <summary>Closes a session, and returns it unless it was closed already.</summary>
    public ShareSession? Close(ShareSessionKey key)
    {
        lock (_lock)
        {
            var session = Detach(key);
            session?.Close();
            return session;
        }
    }

    /// <summary>Closes and returns the sessions of a connection that has ended.</summary>
    public ShareSession[] Disconnect(object connection)
    {
        lock (_lock)
        {
            return _byConnection.Remove(connection, out var owned)
                ? Array.ConvertAll(owned.ToArray(), key => Close(key)!)
                : [];
        }
    }

    private ShareSession? Detach(ShareSessionKey key)
    {
        if (_entries.Remove(key, out var entry))
        {
            entry.Siblings.Remove(key);
            _bytes -= entry.ChargedBytes;
        }

        return entry?.Session;
    }

    /// <param name="Siblings">The sessions of its connection, including this one.</param>
    private sealed record Entry(ShareSession Session, HashSet<ShareSessionKey> Siblings)
    {
        public long ChargedBytes { get; set; }
    }
}
