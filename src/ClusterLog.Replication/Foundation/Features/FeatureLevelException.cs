namespace ClusterLog.Replication.Foundation.Features;

/// <summary>What the cluster has come to is not of this program's levels: only another version can go on with it.</summary>
internal sealed class FeatureLevelException(string message) : IOException(message);
