namespace ClusterLog.Replication.Peers.Flow;

/// <summary>A place in the stream to a peer. The peer echoes it when it has read everything before it.</summary>
/// <param name="Position">The bytes sent before it.</param>
/// <param name="InFlight">Those of them that were not known to be delivered.</param>
/// <param name="SentAt">In microseconds, on the sender's monotonic clock.</param>
internal readonly record struct LinkMark(long Position, long InFlight, long SentAt);

/// <summary>The answer to a ping with a mark.</summary>
/// <param name="ReceivedAt">When the ping arrived, in microseconds on the answering broker's monotonic clock.</param>
internal sealed record PeerEcho(LinkMark Mark, long ReceivedAt);
