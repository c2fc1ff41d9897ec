using ClusterLog.Storage;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// Bounds what writes may pile up in memory: entries stay there until their segments are written, so that a disk slower
/// than the network would otherwise fill it.
/// </summary>
internal static class WritePressure
{
    /// <summary>What entries on their way to segments may take beyond the tail's budget, whatever that is.</summary>
    private const long BytesOnTheWay = 64L << 20;

    /// <summary>So much may always wait for a disk: enough to keep it busy while a connection pauses.</summary>
    private const long BacklogBytesMin = 24L << 20;

    /// <summary>True when clients should be read more slowly.</summary>
    public static bool SlowsClients(StorageSet storage) => AreAllBehind(storage, times: 1);

    /// <summary>True when peers should be too. That is later: what a leader has accepted goes first.</summary>
    public static bool SlowsPeers(StorageSet storage) => AreAllBehind(storage, times: 1.5);

    /// <summary>True when a leader should take nothing more in for now.</summary>
    public static bool IsTooHigh(StorageEngine storage) => BytesInMemory(storage) > BytesMax(storage);

    /// <summary>
    /// True when a follower should let its leader repeat. Only what the disk will take off by itself counts: after a
    /// start nothing is known to be committed, and were the whole recovered tail to count, a follower would put off the
    /// very entry that commits it, for ever. The rest is bounded by what the leaders take in.
    /// </summary>
    public static bool IsTooHighToFollow(StorageEngine storage) =>
        storage.Counters.SegmentQueueBytes + storage.Counters.WalQueueBytes > BytesMax(storage);

    /// <summary>True when logs should let go of entries that they hold in memory and in segments.</summary>
    public static bool IsOverTailBudget(StorageSet storage)
    {
        // Asked in each turn: by hand, since to enumerate would allocate.
        for (var i = 0; i < storage.Engines.Count; i++)
        {
            if (storage.Engines[i].Counters.TailBytes > storage.Engines[i].Options.TailBytesMax)
            {
                return true;
            }
        }

        return false;
    }

    public static long BytesInMemory(StorageEngine storage) =>
        storage.Counters.TailBytes + storage.Counters.WalQueueBytes;

    public static long BytesMax(StorageEngine storage) => (2 * storage.Options.TailBytesMax) + BytesOnTheWay;

    // All, since connections serve all directories: one slow disk must not keep the others idle.
    private static bool AreAllBehind(StorageSet storage, double times)
    {
        for (var i = 0; i < storage.Engines.Count; i++)
        {
            var engine = storage.Engines[i];
            var backlog = engine.Counters.WalQueueBytes + engine.Counters.SegmentWritingBytes;
            if (backlog <= times * Math.Max(BacklogBytesMin, engine.Options.TailBytesMax / 4))
            {
                return false;
            }
        }

        return true;
    }
}
