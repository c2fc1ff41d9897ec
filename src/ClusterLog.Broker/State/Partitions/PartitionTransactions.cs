using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// A partition's part in transactions. A batch belongs to one if its producer has one open when the batch is applied; nothing in the stored
/// batch says so. Replicated, except for the ends that this leader has proposed. Owned by the group's shard.
/// <code>[ledger, [gap, count ...]]     the aborted offsets</code>
/// </summary>
internal sealed class PartitionTransactions : IPartitionFeature
{
    /// <summary>Aborted and pending offset ranges together. At 10 bytes each at worst, they fit a snapshot.</summary>
    public const int RangesMax = 50_000_000;

    /// <summary>
    /// The same below <see cref="FeatureLevel.Resilience"/>, where a snapshot must fit one peer frame.
    /// </summary>
    public const int EarlyRangesMax = 400_000;

    // Producer id to transaction number. A batch appended behind such an entry would escape its transaction.
    private readonly Dictionary<long, long> _ending = [];

    public ParticipantLedger<PendingRecords> Ledger { get; } = new();

    public AbortedOffsets Aborted { get; private set; }

    /// <summary>The open transaction that wrote first. Its first offset is the last stable offset.</summary>
    public PendingRecords? Oldest { get; private set; }

    /// <summary>The records of all open transactions.</summary>
    public long PendingCount => Ledger.Open.SelectMany(static open => open.Work.Ranges).Sum(static range => range.End - range.First);

    public TransactionResult LastResult { get; private set; }

    public static PartitionTransactions Read(ref WireReader reader, long highWatermark)
    {
        var transactions = new PartitionTransactions();
        TransactionCodec.ReadHeader(ref reader, 2);
        transactions.Ledger.Read(ref reader);
        transactions.Aborted = AbortedOffsets.Read(ref reader, highWatermark);
        transactions.FindOldest();
        return transactions;
    }

    public void Write(ref WireWriter writer)
    {
        writer.WriteArrayHeader(2);
        Ledger.Write(ref writer);
        Aborted.Write(ref writer);
    }

    /// <summary>Whether the leader may append a batch.</summary>
    public TransactionResult Admit(ProducerEpoch producer, bool isTransactional, int featureLevel)
    {
        if (Ledger.Find(producer.Id) is not { } open)
        {
            return isTransactional ? TransactionResult.NotOpen(producer) : default;
        }

        var rangesMax = featureLevel >= FeatureLevel.Resilience ? RangesMax : EarlyRangesMax;
        return !isTransactional ? new(ErrorCode.InvalidBatch, $"The batch is not transactional, and {producer} has an open transaction.")
            : open.Producer != producer || IsEnding(open) ? TransactionResult.NotOpen(producer)
            : Aborted.RangeCount + Ledger.Open.Sum(static one => one.Work.Ranges.Count) >= rangesMax
                ? new(
                    ErrorCode.InvalidArgument,
                    $"The partition holds its maximum of {rangesMax} aborted or pending ranges of records. "
                    + "Trim it, or lower its retention.")
            : default;
    }

    /// <summary>Whether another producer's transaction may still abort a record. One that is not applied yet may belong to any.</summary>
    public bool IsUndecided(long offset, long producerId, long highWatermark) =>
        Ledger.Open.Any(open => open.Producer.Id != producerId && (offset >= highWatermark || open.Work.Contains(offset)));

    /// <summary>A transaction that has records here ends with a marker. Everything else is a command, which takes no offset.</summary>
    public void Propose(Partition partition, Proposal proposal, ParticipantCommand command)
    {
        // A marker would abort the records unconditionally.
        if (Ledger.RefusesWithdrawal(command))
        {
            proposal.Fail(TransactionResult.InUse.Error, TransactionResult.InUse.Message!);
            return;
        }

        var (replica, (id, epoch)) = (partition.Replica, command.Producer);
        TrackEmptyCommand.ProposeBefore(partition, proposal);
        if (command.IsCommitted is { } commits)
        {
            var needsMarker = Ledger.Find(id) is { Work.Ranges.Count: > 0 } open && open.Number == command.Number && !IsEnding(open);
            _ending[id] = Math.Max(_ending.GetValueOrDefault(id), command.Number);
            if (needsMarker)
            {
                var (offset, now) = (replica.Log.NextOffset, partition.UnixNow);
                partition.Ages.OnAppending(offset, now);
                replica.Propose(proposal, EntryKind.Data, offsetCount: 1, now, TransactionMarker.Create(offset, replica.Term.Value, now, id, epoch, commits));
                return;
            }
        }

        replica.Propose(proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, command.Encode());
    }

    /// <summary>Returns whether the batch is a transaction's records or marker.</summary>
    public bool ApplyBatch(Partition partition, LogEntry entry, in RecordBatchHeader header)
    {
        if (Ledger.Find(header.ProducerId) is not { } open)
        {
            return false;
        }

        open.Work.Add(entry);
        Oldest ??= open.Work;
        if (header.Attributes.IsControl)
        {
            // The marker of an abort is added with the aborted records.
            if (TransactionMarker.IsCommit(header))
            {
                partition.Records.Empty?.Append(entry.BaseOffset, entry.NextOffset, header.OffsetCount);
            }

            Apply(partition, entry, new ParticipantCommand(open.Producer, open.Number, TransactionMarker.IsCommit(header)));
        }

        return true;
    }

    public void Apply(Partition partition, LogEntry entry, ParticipantCommand command)
    {
        LastResult = Ledger.Apply(command, out var ended);

        // After a refused withdrawal, the abort may already be in the log.
        var hasEnded = command.IsCommitted is not null && LastResult.Error == ErrorCode.None;
        if (hasEnded && _ending.GetValueOrDefault(command.Producer.Id) <= command.Number)
        {
            _ending.Remove(command.Producer.Id);
        }

        if (ended is null)
        {
            return;
        }

        FindOldest();
        List<QueueChange> acks = [.. ended.Acks.SelectMany(held => held.Key.Release(partition.Queues.Table, held.Value))];
        if (command.IsCommitted == false)
        {
            Aborted = Aborted.Add(ended.Ranges);
            partition.Records.Empty?.Add(ended.Ranges);
        }
        else if (acks.Count > 0)
        {
            // An ack uses the time for statistics only.
            partition.Queues.Apply(entry, new QueueCommand(partition.UnixNow, acks));
        }

        if (command.IsCommitted == true && ended.TrimTo > 0)
        {
            partition.ApplyTrim(new(ended.TrimTo));
        }
    }

    public void Apply(HoldTrimCommand command)
    {
        var work = Ledger.WorkOf(command.Producer);
        LastResult = work is null ? TransactionResult.NotOpen(command.Producer) : default;
        work?.TrimTo = command.StartOffset;
    }

    /// <summary>Stops at the first lost lease. The client must then abort.</summary>
    public void Apply(Partition partition, HoldAcksCommand command)
    {
        var work = Ledger.WorkOf(command.Producer);
        LastResult = work is null ? TransactionResult.NotOpen(command.Producer) : default;
        foreach (var ack in command.Acks.Where(ack => work?.Acks.ContainsKey(ack) == false))
        {
            if (ack.TryHold(partition.Queues.Table, command.Now) is not { } leasedUntil)
            {
                LastResult = new(ErrorCode.LeaseLost, $"The lease of offset {ack.First} in {partition.Address} has expired, or the record is settled.");
                return;
            }

            work!.Acks.Add(ack, leasedUntil);
        }
    }

    public void TrimTo(long start) => Aborted = Aborted.From(start);

    public void OnLeaderChanged(bool leads) => _ending.Clear();

    private bool IsEnding(ParticipantLedger<PendingRecords>.Entry open) => _ending.GetValueOrDefault(open.Producer.Id) >= open.Number;

    private void FindOldest() =>
        Oldest = Ledger.Open.Select(static open => open.Work).Where(static work => work.Ranges.Count > 0).MinBy(static work => work.Ranges[0].First);
}
