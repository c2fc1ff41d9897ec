namespace ClusterLog.Broker.Hosting.Options;

/// <summary>One thing that is wrong with the configuration.</summary>
/// <param name="Key">The path of the setting, such as "Limits.FrameBytesMax".</param>
/// <param name="Found">What is there.</param>
/// <param name="Allowed">What may be there; empty if the note says enough.</param>
internal sealed record OptionError(string Key, string Found, string Allowed)
{
    /// <summary>A suggestion, or the reason for the rule.</summary>
    public string? Note { get; init; }

    public override string ToString() =>
        $"{Key}: found {Found}"
        + (Allowed.Length == 0 ? "" : $"; allowed: {Allowed}")
        + (Note is null ? "" : $"; {Note}");
}
