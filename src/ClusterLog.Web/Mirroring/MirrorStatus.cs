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

    public long? LagRecords => Partitions is []
        ? null
        : Partitions.Aggregate((long?)0, static (sum, one) => sum + one.LagRecords);

    public double? LagSeconds =>
        Partitions.Any(static one => one.LagSeconds is null) ? null : Partitions.Max(static one => one.LagSeconds);

    public IReadOnlyList<MirrorPartitionStatus> Partitions { get; } =
        [.. mirror.Partitions.Select(static one => new MirrorPartitionStatus(one))];
}
