namespace ClusterLog.Broker.Foundation.Options;

/// <summary>How the cluster moves to a new release.</summary>
internal sealed class UpgradeOptions
{
    [Setting("Keep the cluster's feature level until 'clusterlog cluster upgrade finalize'.")]
    public bool Hold { get; set; }
}
