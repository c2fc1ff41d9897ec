using ClusterLog.Protocol.Serialization;
using ClusterLog.Storage.Objects;

namespace ClusterLog.Broker.State.Tiering;

/// <summary>An object that holds a contiguous range of a partition's batches.</summary>
/// <param name="LatestDue">When its last delayed record is due, in Unix milliseconds; 0 if none is delayed.</param>
[WireRecord]
internal sealed partial record RemoteSegment(
    [WireField(Inline = true)] UploadId Id, [WireField(Inline = true)] SegmentObjectInfo Info, long LatestDue = 0)
{
    public long BaseOffset => Info.BaseOffset;

    public long NextOffset => Info.NextOffset;

    private void Validate(ref WireReader reader)
    {
        if (BaseOffset < 0 || NextOffset <= BaseOffset)
        {
            reader.Fail("a non-empty segment", $"offsets {BaseOffset} to {NextOffset}");
        }
    }
}

/// <summary>Identifies one upload attempt of a partition. It can only be proposed in its term, so no object is ever overwritten.</summary>
internal readonly record struct UploadId(ulong Term, ulong Sequence)
{
    public bool IsAfter(UploadId other) => (Term, Sequence).CompareTo((other.Term, other.Sequence)) > 0;
}
