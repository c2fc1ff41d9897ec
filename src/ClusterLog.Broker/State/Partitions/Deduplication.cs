using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// The leader's judgement of a producer's batch: new, a retry, or out of order. Looks at the committed batches
/// (<see cref="ProducerTable"/>) and, before them, at those that this leader has appended and that are not committed
/// yet. Correct only on a leader that has applied everything before its own term.
/// </summary>
internal sealed class Deduplication
{
    // For each producer the ends of a chain through ProduceWork.NextOfProducer.
    private readonly Dictionary<long, (ProduceWork Oldest, ProduceWork Newest)> _pending = [];
    private readonly ProducerTable _committed;

    public Deduplication(ProducerTable committed)
    {
        _committed = committed;
    }

    public SequenceCheck Check(in RecordBatchHeader batch)
    {
        if (batch.ProducerId < 0)
        {
            return SequenceCheck.Append;
        }

        var known = _committed.Find(batch.ProducerId);
        var (oldest, last) = _pending.GetValueOrDefault(batch.ProducerId);
        if (last is null && known is null)
        {
            return batch.BaseSequence == 0
                ? SequenceCheck.Append
                : SequenceCheck.Refuse(
                    ErrorCode.UnknownProducer,
                    $"The partition has no state for producer {batch.ProducerId}, so its batch must have sequence 0; "
                    + $"found {batch.BaseSequence}.");
        }

        var epoch = last?.Header.ProducerEpoch ?? known!.Epoch;
        if (batch.ProducerEpoch != epoch)
        {
            return CheckNewEpoch(batch, epoch);
        }

        if (FindPending(oldest, batch) is { } first)
        {
            return SequenceCheck.Duplicate(first.BaseOffset, first);
        }

        if (known is not null && known.Epoch == epoch && known.Find(batch.BaseSequence, batch.RecordCount) is { } appended)
        {
            return SequenceCheck.Duplicate(appended);
        }

        // A producer that was evicted may have continued after a batch that never arrived.
        var resumedAt = known is null
            ? oldest.Header.ProducerEpoch == epoch ? oldest.Header.BaseSequence : 0
            : known.Epoch == epoch ? known.ResumedAt : 0;
        if (resumedAt != 0 && Sequences.IsBefore(batch.BaseSequence, resumedAt))
        {
            return SequenceCheck.Refuse(
                ErrorCode.OutOfOrderSequence,
                $"Producer {batch.ProducerId} was evicted and continued at sequence {resumedAt}. "
                + $"Whether sequence {batch.BaseSequence} is stored is unknown.");
        }

        var next = last is null ? known!.NextSequence : ProducerSequence.Add(last.Header.BaseSequence, last.Header.RecordCount);
        return CheckOrder(batch, next);
    }

    /// <summary>Judges a batch of dead letters. It is new only if none of them is in the log.</summary>
    public SequenceCheck CheckLetters(in RecordBatchHeader batch)
    {
        var first = LetterSequence.FirstOf(batch);
        var stored = LetterSequence.LastOf(_committed.Find(batch.ProducerId));
        if (stored == LetterSequence.LastOf(batch))
        {
            return SequenceCheck.Duplicate(-1);
        }

        if (first <= stored)
        {
            return SequenceCheck.Refuse(ErrorCode.ProducerFenced, $"The dead letters up to {stored} are stored.");
        }

        if (_pending.TryGetValue(batch.ProducerId, out var pending)
            && first <= LetterSequence.LastOf(pending.Newest.Header))
        {
            return SequenceCheck.Refuse(ErrorCode.RequestTimedOut, $"Dead letter {first} is not committed yet.");
        }

        return SequenceCheck.Append;
    }

    /// <summary>Whether an idempotent producer has neither a remembered nor an uncommitted batch.</summary>
    public bool IsUnknown(long producerId) =>
        producerId >= 0 && _committed.Find(producerId) is null && !_pending.ContainsKey(producerId);

    /// <summary>The leader has appended a batch; it counts from now on, until it is committed or leadership is lost.</summary>
    public void OnAppended(ProduceWork work)
    {
        if (work.Header.ProducerId < 0)
        {
            return;
        }

        work.Keep();
        if (_pending.TryGetValue(work.Header.ProducerId, out var pending))
        {
            pending.Newest.NextOfProducer = work;
        }

        _pending[work.Header.ProducerId] = (pending.Oldest ?? work, work);
    }

    /// <summary>A batch is committed, and so known to the <see cref="ProducerTable"/>.</summary>
    public void OnCommitted(long producerId)
    {
        if (!_pending.Remove(producerId, out var pending))
        {
            return;
        }

        if (pending.Oldest.NextOfProducer is { } next)
        {
            // Else one that has outlived a collection would keep all that come after it.
            pending.Oldest.NextOfProducer = null;
            _pending.Add(producerId, (next, pending.Newest));
        }

        pending.Oldest.LetGo();
    }

    public void Clear() => _pending.Clear();

    private static SequenceCheck CheckNewEpoch(in RecordBatchHeader batch, int epoch)
    {
        if (batch.ProducerEpoch < epoch)
        {
            return SequenceCheck.Refuse(
                ErrorCode.ProducerFenced,
                $"Producer {batch.ProducerId} is fenced: the batch has epoch {batch.ProducerEpoch}, and the current "
                + $"epoch is {epoch}.");
        }

        return batch.BaseSequence == 0
            ? SequenceCheck.Append
            : SequenceCheck.Refuse(
                ErrorCode.OutOfOrderSequence,
                $"The first batch of epoch {batch.ProducerEpoch} of producer {batch.ProducerId} must have sequence 0, found {batch.BaseSequence}.");
    }

    private static SequenceCheck CheckOrder(in RecordBatchHeader batch, int next)
    {
        if (batch.BaseSequence == next)
        {
            return SequenceCheck.Append;
        }

        if (Sequences.IsBefore(batch.BaseSequence, next))
        {
            return SequenceCheck.Duplicate(-1);
        }

        return SequenceCheck.Refuse(
            ErrorCode.OutOfOrderSequence,
            $"Producer {batch.ProducerId} epoch {batch.ProducerEpoch}: expected sequence {next}, found {batch.BaseSequence}.");
    }

    private static ProduceWork? FindPending(ProduceWork? oldest, in RecordBatchHeader batch)
    {
        for (var work = oldest; work is not null; work = work.NextOfProducer)
        {
            // A producer that has gone on to a new epoch counts from 0 again: the same sequence is another batch then.
            if (work.Header.ProducerEpoch == batch.ProducerEpoch
                && work.Header.BaseSequence == batch.BaseSequence
                && work.Header.RecordCount == batch.RecordCount)
            {
                return work;
            }
        }

        return null;
    }
}
