using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Partitions;

/// <content>A new batch on its way into the log: whole, or without the records whose message ids are there already.</content>
internal sealed partial class Partition
{
    private void Append(ProduceWork work)
    {
        if (work.IsAnswered)
        {
            // Whoever waited has been told that it is not written, and its memory may be another's.
            return;
        }

        if (work.TooLarge is { } tooLarge)
        {
            work.Fail(ErrorCode.RecordTooLarge, tooLarge);
            return;
        }

        if (!_gate.TryPass(work))
        {
            return;
        }

        if (work.MessageIds is { } ids)
        {
            AppendDistinct(work, ids);
        }
        else if (TryPropose(work, work.Batch, work.Header.RecordCount))
        {
            OnAppended(work);
        }
    }

    private bool TryPropose(ProduceWork work, Memory<byte> batch, int recordCount)
    {
        work.BaseOffset = Replica.Log.NextOffset;
        RecordBatchHeader.PatchBaseOffset(batch.Span, work.BaseOffset);
        RecordBatchHeader.PatchTerm(batch.Span, Replica.Term.Value);
        Ages.OnAppending(work.BaseOffset, work.Header.MaxTimestamp);
        Replica.Propose(work, EntryKind.Data, recordCount, work.Header.MaxTimestamp, batch);
        if (!work.IsAnswered && !work.Header.Attributes.HasDeliveries)
        {
            _queues?.OnAppended(recordCount, batch.Length);
        }

        return !work.IsAnswered;
    }

    private void OnAppended(ProduceWork work)
    {
        _deduplication.OnAppended(work);
        if (work.Acks == Acks.None)
        {
            work.Complete();
        }
    }

    /// <summary>Stores what is new of a batch. Where nothing is, only its sequences go on, and without any nothing is written.</summary>
    private void AppendDistinct(ProduceWork work, KeyDigest[] ids)
    {
        var baseOffset = Replica.Log.NextOffset;
        var verdict = MessageIds.Judge(ids, work.Archived, baseOffset);
        work.Offsets = verdict.Offsets;
        if (verdict.StoredCount == 0)
        {
            SkipDuplicates(work, baseOffset);
            return;
        }

        var batch = work.Batch;
        if (verdict.StoredCount < ids.Length)
        {
            // On the shard's thread, since what follows depends on it; a producer that sends new records beside old ones is rare.
            var taken = DistinctBatch.TryMake(work.Batch, verdict.IsStored, out var distinct);
            if (!taken.IsValid)
            {
                work.Fail(taken.Error, $"{Address}: {taken.Message}");
            }

            batch = distinct;
        }

        if (!work.IsAnswered && TryPropose(work, batch, verdict.StoredCount))
        {
            MessageIds.OnAppended(
                Replica.Term,
                baseOffset,
                verdict.StoredCount == ids.Length ? ids : [.. ids.Where((_, record) => verdict.IsStored(record))]);
            OnAppended(work);
        }
        else
        {
            MessageIds.TakeBack(ids, baseOffset);
        }
    }

    private void SkipDuplicates(ProduceWork work, long baseOffset)
    {
        (work.BaseOffset, work.IsDuplicate) = (baseOffset, true);
        var header = work.Header;
        if (header.ProducerId < 0 && Array.TrueForAll(work.Offsets, offset => MessageIdVerdict.OffsetOf(offset) < HighWatermark))
        {
            work.Complete();
            return;
        }

        // An entry behind those of the first ones: when it is committed, so are they. Without sequences it is one that changes nothing.
        var command = header.ProducerId < 0
            ? PartitionCommandCodec.Encode(new TrimCommand(StartOffset))
            : PartitionCommandCodec.Encode(new DuplicatesCommand(
                header.ProducerId,
                header.ProducerEpoch,
                new AppendedBatch(header.BaseSequence, header.RecordCount, baseOffset)));
        Replica.Propose(work, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, command);
        if (!work.IsAnswered)
        {
            OnAppended(work);
        }
    }
}
