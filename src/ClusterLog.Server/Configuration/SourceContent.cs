using ClusterLog.Broker.Hosting.Options;

namespace ClusterLog.Server.Configuration;

/// <summary>What one source says, and what is wrong with the source itself.</summary>
internal sealed record SourceContent(IReadOnlyList<ConfiguredValue> Values, IReadOnlyList<OptionError> Errors)
{
    /// <summary>Whether the source could not be read at all, so that its values are unknown.</summary>
    public bool IsUnreadable { get; init; }

    /// <summary>Probable mistakes that do not prevent a start.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}
