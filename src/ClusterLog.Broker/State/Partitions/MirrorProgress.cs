using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// The replicated state of a partition that is or was a mirror, or was restored.
/// <code>[isFenced, origin, offset, mark, sourceEnd, caughtUpAtMs, safeAtMs, tombstoneHorizon]</code>
/// </summary>
/// <param name="Origin">The source's start offset when the copy began.</param>
/// <param name="Offset">The end of the log when the checkpoint was stored, or at the fence.</param>
internal sealed record MirrorProgress(bool IsFenced, long Origin, long Offset, MirrorCheckpoint Checkpoint)
{
    private const int FieldCount = 8;

    public static MirrorProgress Initial { get; } = new(IsFenced: false, Origin: 0, Offset: 0, MirrorCheckpoint.None);

    public static MirrorProgress Read(ref WireReader reader, long highWatermark)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, FieldCount, "the state of a mirror");
        var progress = new MirrorProgress(
            reader.ReadBoolean(),
            WireCheck.InRange(ref reader, reader.ReadInt64(), 0, highWatermark, "the mirror's origin"),
            WireCheck.InRange(ref reader, reader.ReadInt64(), 0, highWatermark, "the mirror's offset"),
            new(reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64()));
        StateFields.SkipRest(ref reader, count, FieldCount);
        return progress;
    }

    public void Write(ref WireWriter writer)
    {
        writer.WriteArrayHeader(FieldCount);
        writer.Write(IsFenced);
        writer.Write(Origin);
        writer.Write(Offset);
        writer.Write(Checkpoint.Mark);
        writer.Write(Checkpoint.SourceEnd);
        writer.Write(Checkpoint.CaughtUpAtMs);
        writer.Write(Checkpoint.SafeAtMs);
        writer.Write(Checkpoint.TombstoneHorizon);
    }
}
