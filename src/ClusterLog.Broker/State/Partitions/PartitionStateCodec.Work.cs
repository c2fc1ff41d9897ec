using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Partitions;

/// <content>The fields from the queues on.</content>
internal static partial class PartitionStateCodec
{
    private static void WriteWhatIsWork(ref WireWriter writer, int count, in PartitionState state)
    {
        if (count >= FieldCountWithQueues)
        {
            QueueTableCodec.Write(ref writer, state.Queues ?? new QueueTable());
        }

        if (count >= FieldCountWithDeliveries)
        {
            writer.Write(state.DeliveriesFrom);
        }

        if (state.MessageIds is { IsEmpty: false } ids)
        {
            MessageIdSpanCodec.Write(ref writer, ids);
        }
        else if (count > FieldCountWithMessageIds)
        {
            writer.WriteNil();
        }

        if (count >= FieldCountWithFreed)
        {
            QueueRangesCodec.Write(ref writer, state.Queues?.Freed.Ranges ?? [], state.StartOffset);
        }

        if (count >= FieldCountWithRetention)
        {
            RetentionCodec.WriteState(ref writer, state.ExpiredTo, state.AppendTimes, state.Queues?.ExpiriesEnd ?? 0);
        }

        state.Transactions?.Write(ref writer);
        if (state.Transactions is null && count > FieldCountWithTransactions)
        {
            writer.WriteNil();
        }

        if (state.Remote is { } remote)
        {
            RemoteManifest.Write(ref writer, remote);
        }
        else if (count > FieldCountWithRemote)
        {
            writer.WriteNil();
        }

        if (count >= FieldCountWithHolds)
        {
            (state.Holds ?? BackupHolds.None).Write(ref writer);
        }

        state.Empty?.Write(ref writer);
        if (state.Empty is null && count > FieldCountWithEmpty)
        {
            writer.WriteNil();
        }

        WriteMirrorAndIds(ref writer, state.Mirror, state.Ids);
    }

    /// <summary>The last two fields, which an <see cref="ImportCommand"/> has too.</summary>
    public static void WriteMirrorAndIds(ref WireWriter writer, MirrorProgress? mirror, StoredIds? ids)
    {
        mirror?.Write(ref writer);
        if (ids is null)
        {
            return;
        }

        if (mirror is null)
        {
            writer.WriteNil();
        }

        StoredIds.Write(ref writer, ids);
    }

    private static void WriteTerms(ref WireWriter writer, in PartitionState state)
    {
        if (state.Terms is null)
        {
            return;
        }

        if (state.Ids is null && state.Mirror is null)
        {
            writer.WriteNil();
        }

        if (state.Ids is null)
        {
            writer.WriteNil();
        }

        TermHistory.Write(ref writer, state.Terms);
    }

    private static PartitionState ReadWhatIsWork(ref WireReader reader, int count, PartitionState state, ref int known)
    {
        if (count >= FieldCountWithQueues)
        {
            var queues = QueueTableCodec.Read(ref reader, state.StartOffset);
            state = state with { Queues = queues.Count > 0 ? queues : null };
            known = FieldCountWithQueues;
        }

        if (count >= FieldCountWithDeliveries)
        {
            state = state with { DeliveriesFrom = ReadDeliveriesFrom(ref reader, state.HighWatermark) };
            known = FieldCountWithDeliveries;
        }

        if (count >= FieldCountWithMessageIds)
        {
            var isNone = count > FieldCountWithMessageIds && reader.TryReadNil();
            state = state with { MessageIds = isNone ? null : MessageIdSpanCodec.Read(ref reader, state.HighWatermark) };
            known = FieldCountWithMessageIds;
        }

        if (count >= FieldCountWithFreed)
        {
            var ranges = QueueRangesCodec.Read(ref reader, state.StartOffset, state.HighWatermark);
            if (reader.Ok && ranges.Count > 0)
            {
                // They stay freed when the last queue is closed.
                var queues = state.Queues ?? new QueueTable();
                queues.Freed = new FreedOffsets(ranges);
                state = state with { Queues = queues };
            }

            known = FieldCountWithFreed;
        }

        if (count >= FieldCountWithRetention)
        {
            var (expiredTo, times, expiriesEnd) = RetentionCodec.ReadState(ref reader, state.HighWatermark);
            state = state with { ExpiredTo = expiredTo, AppendTimes = times, Queues = state.Queues ?? (expiriesEnd > 0 ? new QueueTable() : null) };
            state.Queues?.ExpiriesEnd = expiriesEnd;
            known = FieldCountWithRetention;
        }

        return ReadExtensions(ref reader, count, state, ref known);
    }

    private static PartitionState ReadExtensions(ref WireReader reader, int count, PartitionState state, ref int known)
    {
        if (count >= FieldCountWithTransactions)
        {
            state = state with { Transactions = reader.TryReadNil() ? null : PartitionTransactions.Read(ref reader, state.HighWatermark) };
            known = FieldCountWithTransactions;
        }

        if (count >= FieldCountWithRemote)
        {
            var remote = reader.TryReadNil() ? null : RemoteManifest.Read(ref reader);
            (state, known) = (state with { Remote = remote }, FieldCountWithRemote);
        }

        if (count >= FieldCountWithHolds)
        {
            (state, known) = (state with { Holds = BackupHolds.Read(ref reader) }, FieldCountWithHolds);
        }

        if (count >= FieldCountWithEmpty)
        {
            var isNone = count > FieldCountWithEmpty && reader.TryReadNil();
            state = state with { Empty = isNone ? null : EmptyOffsets.Read(ref reader, state.HighWatermark) };
            known = FieldCountWithEmpty;
        }

        if (count >= FieldCountWithMirror)
        {
            var isNone = count > FieldCountWithMirror && reader.TryReadNil();
            state = state with { Mirror = isNone ? null : MirrorProgress.Read(ref reader, state.HighWatermark) };
            known = FieldCountWithMirror;
        }

        if (count >= FieldCountWithIds)
        {
            var isNone = count > FieldCountWithIds && reader.TryReadNil();
            state = state with { Ids = isNone ? null : StoredIds.Read(ref reader) };
            known = FieldCountWithIds;
        }

        if (count >= FieldCountWithTerms)
        {
            state = state with { Terms = TermHistory.Read(ref reader) };
            known = FieldCountWithTerms;
        }

        return state;
    }
}
