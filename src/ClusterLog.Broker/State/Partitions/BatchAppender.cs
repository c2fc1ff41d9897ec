using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// The produce path of one partition: checks sequences, message ids and depth limits, then proposes the batch.
/// Owned by the group's shard.
/// </summary>
internal sealed class BatchAppender : IPartitionFeature
{
    private readonly Partition _partition;
    private readonly Parking<ProduceWork> _parked;
    private readonly DepthGate _gate;
    private readonly LetterPace _pace;
    private readonly ProducerResumption _resumption = new();
    private Deduplication _deduplication;

    public BatchAppender(Partition partition, int producersMax)
    {
        Producers = new ProducerTable(producersMax);
        _partition = partition;
        _parked = new Parking<ProduceWork>(Produce);
        _gate = new DepthGate(partition);
        _pace = new LetterPace(partition);
        _deduplication = new Deduplication(Producers);
    }

    /// <summary>The committed sequences of idempotent producers. Replicated.</summary>
    public ProducerTable Producers { get; private set; }

    public bool HasParked => !_parked.IsEmpty || _gate.IsHolding || _pace.IsHolding;

    private Replica Replica => _partition.Replica;

    private PartitionInfo Address => _partition.Address;

    private MessageIdIndex MessageIds => _partition.MessageIds;

    /// <summary>Step 8: judges a batch, gives it its offset and term, and proposes it.</summary>
    public void Produce(ProduceWork work)
    {
        if (!_partition.IsServing)
        {
            ParkOrRedirect(work);
            return;
        }

        if (!_pace.TryPass(work))
        {
            return;
        }

        var usesMessageIds = work.MessageIds is not null || _partition.ExistingMessageIds is not null;
        if (!_partition.AdmitsRecords(work) || (usesMessageIds && !MessageIdSteps.IsReadyFor(_partition, work)))
        {
            return;
        }

        if (Admit(work) is { Error: not ErrorCode.None } refusal)
        {
            work.Fail(refusal.Error, refusal.Message!);
            return;
        }

        var check = work.HoldsLetters
            ? _deduplication.CheckLetters(work.Header)
            : _resumption.Review(_partition, Producers, _deduplication, work);
        if (check.Code != ErrorCode.None)
        {
            _gate.Refuse(work, check);
        }
        else if (check.Pending is { IsAnswered: false } pending)
        {
            pending.AddRetry(work);
        }
        else if (check.IsDuplicate && check.Pending is null)
        {
            work.BaseOffset = check.BaseOffset;
            work.IsDuplicate = true;
            if (work.MessageIds is { } ids)
            {
                MessageIdSteps.Recall(MessageIds, work, ids, check.SkippedCount);
            }

            work.Complete();
        }
        else if (check.IsDuplicate)
        {
            // The first copy timed out, or was acknowledged by the leader alone; whether it will be committed is open.
            work.Fail(ErrorCode.RequestTimedOut, $"The first copy of this batch in {Address} is not committed yet.");
        }
        else
        {
            Append(work);
        }
    }

    /// <summary>Retries the batches that wait for room or for a leader.</summary>
    public void ServeParked(long nowMilliseconds)
    {
        _partition.ExistingMessageIds?.ServeHeld(true);
        _gate.Serve(nowMilliseconds);
        _partition.ExistingMessageIds?.ServeHeld(false);
        _pace.Serve(nowMilliseconds);
        _parked.Serve(Replica, Address, nowMilliseconds);
    }

    /// <summary>Reloads the depth limits.</summary>
    public void OnMetadataChanged() => _gate.Configure();

    public void Restore(ProducerTable producers) => (Producers, _deduplication) = (producers, new Deduplication(producers));

    /// <summary>Forgets the uncommitted batches, which belong to an earlier term.</summary>
    public void OnLeaderChanged(bool leads) => _deduplication.Clear();

    /// <summary>Records a committed batch of an idempotent producer.</summary>
    public void OnCommitted(long producerId, int epoch, AppendedBatch batch)
    {
        Producers.Append(producerId, epoch, batch, _partition.Transactions);
        _deduplication.OnCommitted(producerId);
    }

    private TransactionResult Admit(ProduceWork work)
    {
        var producer = new ProducerEpoch(work.Header.ProducerId, work.Header.ProducerEpoch);
        return _partition.Transactions?.Admit(producer, work.IsTransactional, Replica.Services.FeatureLevel())
            ?? (work.IsTransactional ? TransactionResult.NotOpen(producer) : default);
    }

    private void ParkOrRedirect(ProduceWork work)
    {
        if (!_parked.TryPark(Replica, work))
        {
            var leader = Replica.Leader;
            work.Redirect(LeaderText.Describe($"{Address}", leader, Replica.Term), leader, Replica.Term);
        }
    }

    private void Append(ProduceWork work)
    {
        if (work.IsAnswered)
        {
            // Whoever waited has been told that it is not written, and its memory may be another's.
            return;
        }

        if (!_partition.Fence.Admits(work))
        {
            return;
        }

        if (work.Refusal is { } refusal)
        {
            work.Fail(refusal.Error, refusal.Message);
            return;
        }

        // Depth limits apply to a transaction's first batch only: no worker can take its records to make room for the rest.
        var pending = work.IsTransactional ? _partition.Transactions!.Ledger.Find(work.Header.ProducerId)!.Work : null;
        if (!_gate.TryPass(work, isAdmitted: pending is { IsAdmitted: true } or { Ranges.Count: > 0 }))
        {
            return;
        }

        pending?.IsAdmitted = true;
        if (work.MessageIds is { } ids)
        {
            AppendDistinct(work, ids);
        }
        else if (work.TryCharge(work.Batch.Length) && TryPropose(work, work.Batch, work.Header.RecordCount))
        {
            OnAppended(work);
        }
    }

    private bool TryPropose(ProduceWork work, Memory<byte> batch, int recordCount)
    {
        work.Place(batch.Span, Replica);
        _partition.Ages.OnAppending(work.BaseOffset, work.Header.MaxTimestamp);
        Replica.Propose(work, EntryKind.Data, recordCount, work.Header.MaxTimestamp, batch);
        if (!work.IsAnswered && !work.Header.Attributes.HasDeliveries)
        {
            _partition.ExistingQueues?.OnAppended(recordCount, batch.Length);
        }

        return !work.IsAnswered;
    }

    private void OnAppended(ProduceWork work)
    {
        _deduplication.OnAppended(work);
        _resumption.OnAppended(work.Header.ProducerId);
        if (work.Acks == Acks.None)
        {
            work.Complete();
        }
    }

    /// <summary>Stores what is new of a batch. Where nothing is, only its sequences go on, and without any nothing is written.</summary>
    private void AppendDistinct(ProduceWork work, KeyDigest[] ids)
    {
        var baseOffset = Replica.Log.NextOffset;
        var verdict = MessageIds.Judge(ids, work.Archived, baseOffset, work.Inherited);
        if (MessageIdSteps.RepeatsUndecided(_partition, work, verdict.Offsets, baseOffset))
        {
            MessageIds.TakeBack(ids, baseOffset);
            work.Fail(ErrorCode.TooManyRequests, $"An open transaction in {Address} has a record with the same message id.");
            return;
        }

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

        if (!work.IsAnswered && work.TryCharge(batch.Length) && TryPropose(work, batch, verdict.StoredCount))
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
        if (header.ProducerId < 0 && Array.TrueForAll(work.Offsets, offset => MessageIdVerdict.OffsetOf(offset) < _partition.HighWatermark))
        {
            work.Complete();
            return;
        }

        // An entry behind those of the first ones: when it is committed, so are they. Without sequences it is one that changes nothing.
        var command = header.ProducerId < 0
            ? new TrimCommand(_partition.StartOffset).Encode()
            : new DuplicatesCommand(
                header.ProducerId,
                header.ProducerEpoch,
                new AppendedBatch(header.BaseSequence, header.RecordCount, baseOffset)).Encode();
        Replica.Propose(work, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, command);
        if (!work.IsAnswered)
        {
            OnAppended(work);
        }
    }
}
