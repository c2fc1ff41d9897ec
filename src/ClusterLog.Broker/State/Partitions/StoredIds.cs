using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// <see cref="PartitionIds"/> in a checkpoint. A backup or a link carries only one mark, with the time of the id at
/// the start offset, because the records give the others.
/// </summary>
[WireRecord]
internal sealed partial record StoredIds(
    IReadOnlyList<IdMark> Marks,
    [WireField(Min = 1)] long Newest,
    [WireCodec(typeof(QueueRangesCodec))] IReadOnlyList<(long First, long End)> Hidden,
    WireRecordId LastHiddenId)
{
    /// <summary>The log must reach this offset.</summary>
    public long EndOffsetMin => Math.Max(Marks[^1].Offset, Hidden is [.., var last] ? last.End : 0);

    private void Validate(ref WireReader reader)
    {
        var isAscending = Marks.Zip(Marks.Skip(1)).All(static pair =>
            pair.First.Offset < pair.Second.Offset && pair.First.Time <= pair.Second.Time);
        if (reader.Ok && (Marks.Count == 0 || !isAscending || Hidden.Count > HiddenOffsets.RangesMax))
        {
            reader.Fail(
                $"ascending marks, and at most {HiddenOffsets.RangesMax} hidden ranges",
                $"{Marks.Count} marks and {Hidden.Count} ranges");
        }
    }
}
