namespace ClusterLog.Broker.Foundation.Options;

/// <summary>Links to other clusters. Per broker.</summary>
internal sealed class LinkSettings
{
    /// <summary>The addresses that links may connect to. Empty, the default, allows none.</summary>
    public string AllowedSources { get; set; } = "";
}
