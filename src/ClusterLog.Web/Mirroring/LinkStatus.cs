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

    /// <summary>Some of its topics have stopped.</summary>
    Degraded,

    /// <summary>All of its unpromoted topics have stopped.</summary>
    Stopped,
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

    public LinkState State => link switch
    {
        { IsEnding: true } when !Unpromoted.Any() => LinkState.Promoted,
        { IsPaused: true } => LinkState.Paused,
        { Error.Length: > 0 } => LinkState.Failing,
        { IsEnding: true } => LinkState.Promoting,
        _ when Unpromoted.All(static one => one.State != MirrorState.Stopped) => LinkState.Copying,
        _ when Unpromoted.All(static one => one.State == MirrorState.Stopped) => LinkState.Stopped,
        _ => LinkState.Degraded,
    };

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
