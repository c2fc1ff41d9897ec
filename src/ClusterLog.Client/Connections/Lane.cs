namespace ClusterLog.Client.Connections;

/// <summary>Which of its connections to a broker a client uses for a request.</summary>
internal enum Lane
{
    /// <summary>For fetches, metadata, admin calls, and all else that has no lane of its own.</summary>
    Main,

    /// <summary>
    /// For coordinators of consumer groups. A busy broker reads a producer slowly: behind the batches of its own client a member's
    /// heartbeats would be late, and it would lose its partitions.
    /// </summary>
    Groups,

    /// <summary>For what workers receive and settle. Behind batches their acknowledgements and extensions would be late, and leases would end.</summary>
    Workers,

    /// <summary>For produce requests, which a broker may hold or read slowly. No other request queues behind them.</summary>
    Produce,

    /// <summary>For large records, which wait for the broker's memory. Other partitions must not wait too.</summary>
    LargeProduce,

    /// <summary>For channels. Each subscriber keeps a poll open, which would fill another lane's window.</summary>
    Channels,
}
