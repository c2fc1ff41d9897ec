namespace ClusterLog.Broker.State.Queues.Pending;

/// <summary>A named consumer in one partition. Its <see cref="PendingSet"/> maintains its records.</summary>
internal sealed class PendingHolder(string name)
{
    public string Name => name;

    /// <summary>When it last appeared in the log, in Unix milliseconds.</summary>
    public long SeenAt { get; set; }

    /// <summary>When it last polled this replica. Not replicated, so that idle polls write nothing.</summary>
    public long PolledAt { get; set; }

    public SortedSet<PendingRun> Runs { get; } = new(PendingRun.ByOffset);

    /// <summary>The number of records in <see cref="Runs"/>.</summary>
    public long Count { get; set; }
}
