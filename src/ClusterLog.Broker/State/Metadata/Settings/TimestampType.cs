namespace ClusterLog.Broker.State.Metadata;

/// <summary>Which timestamp a topic's records get. The numbers are stored.</summary>
internal enum TimestampType
{
    /// <summary>The producer's.</summary>
    Create = 0,

    /// <summary>The time at which the broker appended the record.</summary>
    Append = 1,
}
