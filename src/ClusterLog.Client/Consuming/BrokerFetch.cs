namespace ClusterLog.Client.Consuming;

/// <summary>How much of one broker's answers is under way. Owned by the <see cref="FetchLoop"/>, but for the count of unread ones.</summary>
internal sealed class BrokerFetch
{
    private int _unread;

    /// <summary>How many fetches wait for their answers.</summary>
    public int UnderWay { get; set; }

    /// <summary>
    /// When those under way are answered at the latest, if the broker has nothing new: all at the same time, so that their
    /// partitions go together the next time. As a timestamp.
    /// </summary>
    public long DueAt { get; set; }

    /// <summary>Which partition comes first in the next fetch: each in its turn, so that none starves the others.</summary>
    public int Turn { get; set; }

    /// <summary>How many answers wait to be read.</summary>
    public int Unread => Volatile.Read(ref _unread);

    public void AddUnread() => Interlocked.Increment(ref _unread);

    public void RemoveUnread() => Interlocked.Decrement(ref _unread);
}
