namespace ClusterLog.Broker.Foundation.Options;

/// <summary>Links to other clusters. Per broker.</summary>
internal sealed class LinkSettings
{
    /// <summary>The addresses that links may connect to. Empty, the default, allows none.</summary>
    public string AllowedSources { get; set; } = "";

    /// <summary>
    /// How long the mirror of a deleted topic is kept; at most 3,650 d. Zero, the default, sets no age limit.
    /// </summary>
    public TimeSpan OldCopyRetention { get; set; }
}
