using ClusterLog.Storage.Objects;

namespace ClusterLog.Broker.State.Tiering;

/// <summary>An object that holds a contiguous range of a partition's batches.</summary>
/// <param name="LatestDue">When its last delayed record is due, in Unix milliseconds; 0 if none is delayed.</param>
internal sealed record RemoteSegment(UploadId Id, SegmentObjectInfo Info, long LatestDue = 0)
{
    public long BaseOffset => Info.BaseOffset;

    public long NextOffset => Info.NextOffset;
}

/// <summary>Identifies one upload attempt of a partition. It can only be proposed in its term, so no object is ever overwritten.</summary>
internal readonly record struct UploadId(ulong Term, ulong Sequence)
{
    public bool IsAfter(UploadId other) => (Term, Sequence).CompareTo((other.Term, other.Sequence)) > 0;
}
