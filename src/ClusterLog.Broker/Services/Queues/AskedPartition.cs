namespace ClusterLog.Broker.Services.Queues;

/// <summary>A partition that a receive asks, again and again.</summary>
internal sealed class AskedPartition(string topic, int partition)
{
    private long _end = long.MaxValue;

    public string Topic => topic;

    public int Partition => partition;

    public SubscribedPartition Found { get; set; }

    /// <summary>The highest priority that it may have ready, as of the last look.</summary>
    public int Urgency { get; set; }

    /// <inheritdoc cref="State.Queues.ReceiveWork.AwaitedEnd"/>
    public long AwaitedEnd { get; set; } = long.MaxValue;

    /// <summary>
    /// Whether the log is yet to be read for records that were there when this was first asked: more may always come.
    /// </summary>
    public bool HadBefore((long First, long HighWatermark) unsorted)
    {
        _end = Math.Min(_end, unsorted.HighWatermark);
        return unsorted.First < _end;
    }
}
