namespace ClusterLog.Client.Spool;

/// <summary>A record that the cluster refused permanently.</summary>
/// <param name="Sequence">The number that its append returned.</param>
/// <param name="Topic">Its topic.</param>
/// <param name="Error">Why it was refused.</param>
/// <param name="Path">The file that holds it, as JSON lines for <c>clusterlog produce --format json</c>.</param>
public sealed record RejectedRecord(long Sequence, string Topic, ClusterLogException Error, string Path);
