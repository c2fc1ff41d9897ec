namespace ClusterLog.Storage.Directories;

/// <summary>What a broker that has joined a cluster remembers of that.</summary>
/// <param name="ClusterId">The cluster's id.</param>
/// <param name="DirectoryId">The data directory that was let in; under another the note proves nothing.</param>
/// <param name="Incarnation">Which replica of the metadata it became.</param>
/// <param name="Founders">The ids of those that the cluster began with: "1,2,3".</param>
/// <param name="Members">The brokers that there were, and where: "1=host:port,2=host:port".</param>
internal sealed record JoinedNote(long ClusterId, long DirectoryId, uint Incarnation, string Founders, string Members);
