using ClusterLog.Protocol.Links;

namespace ClusterLog.Cli.Output;

/// <summary>A link. Its lag is that of the unpromoted topics, and finally that of the failed over ones.</summary>
internal sealed record LinkJson(
    string Name,
    string Protocol,
    bool IsPaused,
    long? LagRecords,
    double? LagSeconds,
    IReadOnlyList<MirrorJson> Mirrors,
    IReadOnlyList<FindingJson> Findings,
    string State,
    string? Error,
    DateTimeOffset? OffsetsCopiedAt,
    LinkDefinitionJson Definition)
{
    public static LinkJson From(LinkDescription link)
    {
        var mirrors = link.Mirrors.Select(MirrorJson.From).ToList();
        return new(
            link.Definition.Name,
            link.Definition.Protocol.ToString().ToLowerInvariant(),
            link.IsPaused,
            link.LagRecords,
            link.LagMs / 1000.0,
            mirrors,
            [.. link.Findings.Select(FindingJson.From)],
            StateOf(link, link.Mirrors.Count(static mirror => mirror.State != MirrorState.Promoted)),
            link.Error.Length > 0 ? link.Error : null,
            TimeOf(link.OffsetsReadAtMs),
            LinkDefinitionJson.From(link.Definition));
    }

    public static DateTimeOffset? TimeOf(long unixMs) =>
        unixMs > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(unixMs) : null;

    private static bool IsStopped(MirrorDescription mirror) => mirror.State == MirrorState.Stopped;

    private static string StateOf(LinkDescription link, int unpromoted) => link switch
    {
        { IsEnding: true } when unpromoted == 0 => "promoted",
        { IsPaused: true } => "paused",
        { Error.Length: > 0 } => "failing",
        { IsEnding: true } => "promoting",
        _ when unpromoted > 0 && link.Mirrors.Count(IsStopped) == unpromoted => "stopped",
        _ when link.Mirrors.Any(IsStopped) => "degraded",
        _ => "copying",
    };
}

/// <summary>A topic of a link. A promoted one keeps its positions at the fence.</summary>
internal sealed record MirrorJson(
    string Topic,
    string State,
    string? StopReason,
    string Message,
    long? LagRecords,
    double? LagSeconds,
    IReadOnlyList<MirrorPartitionJson> Partitions,
    bool IsFailover,
    string SourceDemotion)
{
    public static MirrorJson From(MirrorDescription mirror)
    {
        var partitions = mirror.Partitions.Select(MirrorPartitionJson.From).ToList();
        return new(
            mirror.Topic,
            mirror.State.ToString().ToLowerInvariant(),
            mirror.StopReason == MirrorStopReason.None ? null : mirror.StopReason.ToString(),
            mirror.Message,
            mirror.LagRecords,
            mirror.LagMs / 1000.0,
            partitions,
            mirror.IsFailover,
            mirror.SourceDemotion.ToString().ToLowerInvariant());
    }
}

internal sealed record MirrorPartitionJson(
    int Partition,
    long? EndOffset,
    long? SourceEndOffset,
    long? LagRecords,
    double? LagSeconds,
    DateTimeOffset? CaughtUpAt,
    string? Error)
{
    public static MirrorPartitionJson From(MirrorPartition position) => new(
        position.Partition,
        position.EndOffset < 0 ? null : position.EndOffset,
        position.SourceEndOffset < 0 ? null : position.SourceEndOffset,
        position.LagRecords,
        position.LagMs < 0 ? null : position.LagMs / 1000.0,
        LinkJson.TimeOf(position.CaughtUpAtMs),
        position.Error.Length > 0 ? position.Error : null);
}

internal sealed record FindingJson(string Severity, string Kind, string Name, string Message)
{
    public static FindingJson From(LinkFinding finding) =>
        new(finding.Severity.ToString().ToLowerInvariant(), finding.Kind, finding.Name, finding.Message);
}

internal sealed record LinkListJson(IReadOnlyList<LinkJson> Links);

internal sealed record LinkCheckJson(IReadOnlyList<FindingJson> Findings);

internal sealed record LinkChangedJson(string Action, string Name, IReadOnlyList<FindingJson> Findings);
