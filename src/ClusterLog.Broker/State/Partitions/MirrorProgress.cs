using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// The replicated state of a partition that is or was a mirror, or was restored.
/// <code>[isFenced, origin, offset, mark, sourceEnd, caughtUpAtMs, safeAtMs, tombstoneHorizon, transactions?]</code>
/// </summary>
/// <param name="Origin">The source's start offset when the copy began.</param>
/// <param name="Offset">The end of the log when the checkpoint was stored, or at the fence.</param>
internal sealed record MirrorProgress(bool IsFenced, long Origin, long Offset, MirrorCheckpoint Checkpoint)
{
    private const int FieldCount = 8;

    public static MirrorProgress Initial { get; } = new(IsFenced: false, Origin: 0, Offset: 0, MirrorCheckpoint.None);

    /// <summary>Oldest first. The newest can reach beyond the log, if their batches were not committed.</summary>
    public ImmutableArray<CopiedTransaction> Transactions { get; init; } = [];

    public static MirrorProgress Read(ref WireReader reader, long highWatermark)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, FieldCount, "the state of a mirror");
        var progress = new MirrorProgress(
            reader.ReadBoolean(),
            WireCheck.InRange(ref reader, reader.ReadInt64(), 0, highWatermark, "the mirror's origin"),
            WireCheck.InRange(ref reader, reader.ReadInt64(), 0, highWatermark, "the mirror's offset"),
            new(reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64()));
        if (count > FieldCount)
        {
            progress = progress with { Transactions = WireList.ReadImmutable(ref reader, CopiedTransaction.Read) };
            StateFields.SkipRest(ref reader, count, FieldCount + 1);
        }

        return progress;
    }

    public void Write(ref WireWriter writer)
    {
        writer.WriteArrayHeader(Transactions.IsEmpty ? FieldCount : FieldCount + 1);
        writer.Write(IsFenced);
        writer.Write(Origin);
        writer.Write(Offset);
        writer.Write(Checkpoint.Mark);
        writer.Write(Checkpoint.SourceEnd);
        writer.Write(Checkpoint.CaughtUpAtMs);
        writer.Write(Checkpoint.SafeAtMs);
        writer.Write(Checkpoint.TombstoneHorizon);
        if (!Transactions.IsEmpty)
        {
            WireList.Write(ref writer, Transactions, CopiedTransaction.Write);
        }
    }
}
