using ClusterLog.Protocol.Links;

namespace ClusterLog.Web.Mirroring;

/// <summary>A link's state as a whole.</summary>
internal enum LinkState
{
    Copying,
    Failing,
    Paused,
    Promoting,
    Promoted,
}

/// <summary>The values of <see cref="LinkProtocol"/>, spelled as in the CLI's JSON.</summary>
internal enum SourceProtocol
{
    Clusterlog = LinkProtocol.ClusterLog,
    Kafka = LinkProtocol.Kafka,
}

/// <summary>A link for the API and the console, with the field names of the CLI. Unknown values are null.</summary>
internal sealed class LinkStatus(LinkDescription link)
{
    public string Name => link.Definition.Name;

    public SourceProtocol Protocol => (SourceProtocol)link.Definition.Protocol;

    public LinkState State => link.IsEnding && !Unpromoted.Any() ? LinkState.Promoted
        : IsPaused ? LinkState.Paused
        : Error is not null ? LinkState.Failing
        : link.IsEnding ? LinkState.Promoting
        : LinkState.Copying;

    public bool IsPaused => link.IsPaused;

    /// <summary>Why the source could not be read.</summary>
    public string? Error => link.Error is "" ? null : link.Error;

    public long? LagRecords => link.LagRecords;

    public double? LagSeconds => link.LagMs / 1000.0;

    public DateTimeOffset? OffsetsCopiedAt => MirrorPartitionStatus.TimeOf(link.OffsetsReadAtMs);

    public LinkDefinition Definition => link.Definition;

    public IReadOnlyList<MirrorStatus> Mirrors { get; } = [.. link.Mirrors.Select(static one => new MirrorStatus(one))];

    public IReadOnlyList<LinkFinding> Findings => link.Findings;

    private IEnumerable<MirrorStatus> Unpromoted => Mirrors.Where(static one => one.State != MirrorState.Promoted);
}
