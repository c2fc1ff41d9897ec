namespace ClusterLog.Cli.Output;

/// <summary>The result of `support-bundle`.</summary>
/// <param name="Entries">The files in the archive.</param>
/// <param name="Missing">What could not be collected, and why.</param>
internal sealed record SupportBundleJson(string File, IReadOnlyList<string> Entries, IReadOnlyList<string> Missing);
