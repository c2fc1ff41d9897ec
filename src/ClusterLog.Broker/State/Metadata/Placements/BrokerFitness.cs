namespace ClusterLog.Broker.State.Metadata;

/// <summary>How suitable a broker is for new replicas, best first. Brokers send each other these numbers.</summary>
internal enum BrokerFitness : byte
{
    Healthy = 0,

    /// <summary>It takes writes, but has replicas that are out of sync, or a failed data directory.</summary>
    Degraded = 1,

    /// <summary>A disk is full, or the broker is stopping.</summary>
    Unwritable = 2,

    /// <summary>It is not connected.</summary>
    Down = 3,
}
