using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A problem that a broker has found.</summary>
/// <param name="Kind">A stable name, such as <c>disk-full</c>. Readers must expect new ones.</param>
/// <param name="Text">The evidence, for people.</param>
[WireRecord]
internal sealed partial record HealthProblem(string Kind, string Text)
{
    /// <summary>The topic that it concerns; empty if none.</summary>
    [WireOptional]
    public string Topic { get; init; } = string.Empty;

    /// <summary>The partition of that topic.</summary>
    [WireOptional]
    public int Partition { get; init; }
}
