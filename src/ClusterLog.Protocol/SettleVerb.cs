namespace ClusterLog.Protocol;

/// <summary>What becomes of records that were leased. The numbers are on the wire and in the logs of partitions.</summary>
internal enum SettleVerb : byte
{
    /// <summary>They are done, for good.</summary>
    Ack = 1,

    /// <summary>They are given back, and come again. That counts as no failure.</summary>
    Release = 2,

    /// <summary>They have failed, and come again, or go to the dead letters once they have failed too often.</summary>
    Fail = 3,

    /// <summary>They go to the dead letters at once.</summary>
    Reject = 4,

    /// <summary>Their lease lasts longer.</summary>
    Extend = 5,

    /// <summary>They were done, or are dead letters, and are to come again as new ones.</summary>
    Redeliver = 6,

    /// <summary>Those that are parked, as dead letters in the way of their key, are done. No lease is needed; others stay as they are.</summary>
    Drop = 7,

    /// <summary>The worker is about to run this suspect alone. The lease goes on, and its expiry is blamed on the record.</summary>
    Isolate = 8,

    /// <summary>
    /// They never reached a consumer. As <see cref="Release"/>, but the lease does not count as a delivery.
    /// </summary>
    Return = 9,
}
