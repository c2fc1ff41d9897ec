namespace ClusterLog.Client.Queues;

/// <summary>How a <see cref="Receiver"/> treats its caller's credit and leases.</summary>
internal enum ReceiveMode
{
    /// <summary>
    /// For a protocol's consumer. Leaders are asked in turn, records beyond the credit go back to the queue, and leases
    /// are extended without keeping their payloads.
    /// </summary>
    Consumer,

    /// <summary>
    /// For one stateless request. Leaders are asked in turn, the batch is filled from the partitions of the first one
    /// that has records, and leases are not extended.
    /// </summary>
    Request,

    /// <summary>
    /// For a <see cref="Client.Worker"/>. All leaders are asked at once, each for its share. Extra records are buffered
    /// for the next call, and leases are extended.
    /// </summary>
    Worker,
}
