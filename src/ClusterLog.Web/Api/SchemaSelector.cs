using ClusterLog.Client.Administration;

namespace ClusterLog.Web.Api;

/// <summary>The schema that a produce request's keys or values are encoded with.</summary>
/// <param name="Subject">Null for the topic's name with "-key" or "-value".</param>
/// <param name="Version">Null for the latest.</param>
/// <param name="Message">The Protobuf message; null for the schema's first.</param>
internal sealed record SchemaSelector(string? Subject = null, int? Version = null, string? Message = null)
{
    public SchemaChoice ToChoice(string defaultSubject, string path) => new(
        Subject ?? defaultSubject,
        Version is { } version ? Require.Range(version, 1, int.MaxValue, $"{path}.version") : null,
        Message);
}
