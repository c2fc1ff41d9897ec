using ClusterLog.Raft;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// One output of a core that waits for the disk: its token, and how many messages to let go with it. An output that writes
/// nothing of its own still waits for the group's earlier writes.
/// </summary>
internal readonly record struct PendingWrite(DurableToken Token, int MessageCount, bool IsSubmitted);
