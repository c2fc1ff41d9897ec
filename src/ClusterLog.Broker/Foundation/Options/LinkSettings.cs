namespace ClusterLog.Broker.Foundation.Options;

/// <summary>Links to other clusters. Per broker.</summary>
internal sealed class LinkSettings
{
    [Setting("Comma-separated addresses, CIDR networks and host names that links may copy from. Set it on every "
        + "broker.",
        Flag = "--link-allow", DefaultText = "none")]
    public string AllowedSources { get; set; } = "";

    [Setting("Maximum age of a link's old copies of deleted topics; 0 for no limit. Set it on every broker.",
        Min = "0 s", Max = "87600 h")]
    public TimeSpan OldCopyRetention { get; set; }
}
