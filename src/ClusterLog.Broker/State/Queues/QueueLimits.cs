namespace ClusterLog.Broker.State.Queues;

/// <summary>How many records one subscription may have under way in one partition.</summary>
/// <param name="OutstandingMax">In any state: this bounds the queue's memory.</param>
/// <param name="LeasedMax">With workers: this spares what they work on. Records that wait to come again take none of these places.</param>
internal readonly record struct QueueLimits(int OutstandingMax, int LeasedMax = int.MaxValue)
{
    public static QueueLimits None { get; } = new(int.MaxValue);

    /// <summary>How suspects are leased.</summary>
    public IsolationMode Isolation { get; init; }

    /// <summary>Whether suspects may be leased.</summary>
    public bool AllowsSuspects => Isolation != IsolationMode.Deferred;

    /// <summary>How many records that are not outstanding may be leased.</summary>
    public long RoomForNew(RunSet runs) => Math.Clamp(OutstandingMax - runs.Records, 0, RoomForWaiting(runs));

    /// <summary>How many waiting records may be leased. One whose lease has run out needs no room: it has kept its place.</summary>
    public long RoomForWaiting(RunSet runs) => Math.Max(0, LeasedMax - runs.Leased);
}
