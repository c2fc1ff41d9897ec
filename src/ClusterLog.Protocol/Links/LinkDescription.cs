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

    /// <summary>Whether the link has listed the source's topics, and has the mirrors that follow from that.</summary>
    [WireOptional]
    public bool IsDiscovered { get; init; }

    /// <summary>The id of the source cluster; empty if unknown.</summary>
    [WireOptional]
    public string SourceClusterId { get; init; } = "";

    /// <summary>
    /// The sum over the topics that are not promoted. Null if that is unknown: while the link has no topics, has not
    /// discovered them, or cannot read its source. So 0 means that the mirrors have all of the source's records.
    /// Once the whole link is promoted, it is the sum over the topics that were failed over.
    /// </summary>
    public long? LagRecords => Mirrors.Count > 0 && (HasEnded || (IsDiscovered && Error.Length == 0))
        ? MirrorDescription.SumLag(Counted)
        : null;

    /// <summary>The maximum over the same topics; null if that is unknown.</summary>
    public long? LagMs => Mirrors.Count == 0 ? null : MirrorDescription.MaxLag(Counted);

    internal bool HasEnded => IsEnding && Mirrors.All(static mirror => mirror.State == MirrorState.Promoted);

    private IEnumerable<MirrorPartition> Counted => Mirrors
        .Where(HasEnded ? static mirror => mirror.IsFailover : static mirror => mirror.State != MirrorState.Promoted)
        .Where(static mirror => mirror is not { IsFailover: false, StopReason: MirrorStopReason.SourceDeleted })
        .SelectMany(static mirror => mirror.Partitions);
}
