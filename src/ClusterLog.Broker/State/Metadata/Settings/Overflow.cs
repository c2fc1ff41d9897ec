namespace ClusterLog.Broker.State.Metadata;

/// <summary>What happens to a batch that comes when as many records wait as may. The numbers stand in logs for ever.</summary>
internal enum Overflow : byte
{
    /// <summary>It is refused, and its producer told when to try again.</summary>
    Reject = 0,

    /// <summary>It waits for room, for as long as its producer does.</summary>
    Hold = 1,

    /// <summary>It is taken, and the oldest records that wait are given up.</summary>
    DropOldest = 2,
}
