namespace ClusterLog.Broker.Foundation.Options;

/// <summary>How the cluster moves to a new release.</summary>
internal sealed class UpgradeOptions
{
    /// <summary>Whether the feature level rises only when an operator finalizes the upgrade.</summary>
    public bool Hold { get; set; }
}
