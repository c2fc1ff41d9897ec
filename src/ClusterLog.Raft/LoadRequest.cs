namespace ClusterLog.Raft;

/// <summary>
/// Asks the driver for entries that have left memory, or that must wait for the link to <paramref name="Peer"/>: from
/// <paramref name="First"/> on, up to <paramref name="Last"/> and to <paramref name="BytesMax"/>, at least one. One
/// load per peer is under way at a time.
/// </summary>
internal readonly record struct LoadRequest(ReplicaId Peer, LogIndex First, LogIndex Last, int BytesMax);
