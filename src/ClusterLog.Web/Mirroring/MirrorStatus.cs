using ClusterLog.Protocol.Links;

namespace ClusterLog.Web.Mirroring;

/// <summary>A topic of a link. Once it is promoted, its positions are those at the fence.</summary>
internal sealed class MirrorStatus(MirrorDescription mirror)
{
    public string Topic => mirror.Topic;

    public MirrorState State => mirror.State;

    public string? StopReason => mirror.StopReason is MirrorStopReason.None ? null : $"{mirror.StopReason}";

    public string Message => mirror.Message;

    public bool IsFailover => mirror.IsFailover;

    public SourceDemotion SourceDemotion => mirror.SourceDemotion;

    public long? LagRecords => mirror.LagRecords;

    public double? LagSeconds => mirror.LagMs / 1000.0;

    public IReadOnlyList<MirrorPartitionStatus> Partitions { get; } =
        [.. mirror.Partitions.Select(static one => new MirrorPartitionStatus(one))];
}
