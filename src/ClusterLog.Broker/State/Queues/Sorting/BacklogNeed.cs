namespace ClusterLog.Broker.State.Queues.Sorting;

/// <summary>What a <see cref="Backlog"/> wants of the log.</summary>
internal enum BacklogNeed
{
    /// <summary>New records: the queue has yet to pass them.</summary>
    News,

    /// <summary>More records that can go at once.</summary>
    Ready,

    /// <summary>The next ones that will be due.</summary>
    Delayed,

    /// <summary>More records of a key that had too many to be kept.</summary>
    OfKey,
}
