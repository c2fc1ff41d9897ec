using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Links;

/// <summary>A link and the state of its topics.</summary>
/// <param name="Definition">What it copies.</param>
/// <param name="Mirrors">Its topics by name, including the promoted ones.</param>
/// <param name="Findings">What it currently cannot copy, or copies with a difference.</param>
[WireRecord]
public sealed partial record LinkDescription(
    LinkDefinition Definition, IReadOnlyList<MirrorDescription> Mirrors, IReadOnlyList<LinkFinding> Findings)
{
    /// <summary>Whether an operator has paused it.</summary>
    [WireField]
    public bool IsPaused { get; init; }

    /// <summary>Whether the whole link was promoted or failed over. It then adds no more topics.</summary>
    [WireField]
    public bool IsEnding { get; init; }

    /// <summary>When the copied group offsets were read at the source, in Unix milliseconds; 0 if unknown.</summary>
    [WireField]
    public long OffsetsReadAtMs { get; init; }

    /// <summary>Why the last attempt to read the source failed; empty if it succeeded.</summary>
    [WireField]
    public string Error { get; init; } = "";

    /// <summary>How often the link has been altered.</summary>
    [WireOptional]
    public int Revision { get; init; }
}
