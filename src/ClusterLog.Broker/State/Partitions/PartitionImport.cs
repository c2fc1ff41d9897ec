using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Appends another cluster's batches at their offsets, for a restore or a mirror. Any call may be repeated.
/// </summary>
internal static class PartitionImport
{
    /// <param name="proposal">Completes when everything is committed.</param>
    /// <param name="batches">Valid batches. Those that the log takes are replaced by empty ones.</param>
    public static void Propose(Partition partition, Proposal proposal, Memory<byte>[] batches, ImportCommand? state)
    {
        var (replica, newest) = (partition.Replica, (long?)null);
        if (Array.Exists(batches, static batch => batch.Length == CompactedBatch.RecordsAt))
        {
            TrackEmptyCommand.ProposeBefore(partition, proposal);
        }

        for (var i = 0; i < batches.Length && !proposal.IsAnswered; i++)
        {
            _ = RecordBatchHeader.TryRead(batches[i].Span, out var header);
            if (header.NextOffset <= replica.Log.NextOffset)
            {
                continue;
            }

            if (header.BaseOffset != replica.Log.NextOffset)
            {
                Refuse(partition, proposal, $"the batch starts at {header.BaseOffset}");
                return;
            }

            if (TryAppend(partition, proposal, batches[i], header))
            {
                (batches[i], newest) = (default, Math.Max(newest ?? long.MinValue, header.MaxTimestamp));
            }
        }

        if (partition.Address.Config is { RemoteStorage: true } config
            && newest < partition.UnixNow - config.DeduplicationMs)
        {
            ExpireMessageIds(partition, proposal);
        }

        if (state?.EndOffsetMin > replica.Log.NextOffset)
        {
            Refuse(partition, proposal, $"its state needs {state.EndOffsetMin}");
        }
        else if (!proposal.IsAnswered)
        {
            if (state?.Ids is not null)
            {
                TrackIdsCommand.ProposeBefore(partition, proposal);
            }

            // A trim to 0 changes nothing, and commits after the batches.
            var command = state?.EndingAt(partition).Encode() ?? new TrimCommand(0).Encode();
            replica.Propose(proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, command);
        }
    }

    /// <summary>Why a batch must not be appended, or null. One that cannot be applied stops every replica.</summary>
    public static string? FindProblem(ReadOnlySpan<byte> batch, in RecordBatchHeader header) =>
        RecordBatchValidator.ValidateStored(batch) is { IsValid: false } invalid ? invalid.Message
        : header.Attributes.IsControl ? "it is a transaction marker"
        : header.RecordCount > 0 && Partition.WasCreatedEmpty(batch, header) ? "it has records, but is marked as a gap"
        : DeliveryBlock.TryRead(batch, header, out _, out var unreadable) ? null
        : unreadable;

    /// <summary>Proposes a batch that starts at the log's end. If the log refuses it, fails the proposal.</summary>
    public static bool TryAppend(
        Partition partition, Proposal proposal, Memory<byte> batch, in RecordBatchHeader header)
    {
        var replica = partition.Replica;
        RemoveProducer(batch.Span, header);
        RecordBatchHeader.PatchTerm(batch.Span, replica.Term.Value);
        var append = new UnattendedProposal { DeadlineMilliseconds = proposal.DeadlineMilliseconds };
        partition.Ages.OnAppending(header.BaseOffset, header.MaxTimestamp);
        replica.Propose(append, EntryKind.Data, header.OffsetCount, header.MaxTimestamp, batch);
        if (append.IsAnswered)
        {
            proposal.Fail(ErrorCode.TooManyRequests, $"{partition.Address} is busy or is changing its leader.");
        }

        return !append.IsAnswered;
    }

    // Records stay on disk while their message ids count, and the ids of the whole history would count as new.
    public static void ExpireMessageIds(Partition partition, Proposal proposal) => partition.Replica.Propose(
        new UnattendedProposal { DeadlineMilliseconds = proposal.DeadlineMilliseconds },
        EntryKind.Command,
        offsetCount: 0,
        maxTimestamp: 0,
        new MessageIdClockCommand(ClockMs: 0, KeepMs: 0).Encode());

    // A deposed leader lacks what its successor has imported, so only a confirmed leader reports a gap.
    public static void Refuse(Partition partition, Proposal proposal, string reason) => partition.Replica.RequestRead(
        new ConfirmedRefusal(proposal, $"{partition.Address} ends at {partition.Replica.Log.NextOffset}; {reason}.")
        {
            DeadlineMilliseconds = proposal.DeadlineMilliseconds,
        });

    // Producer ids of the other cluster may be issued again in this one. The CRC for Kafka consumers covers no id.
    private static void RemoveProducer(Span<byte> batch, in RecordBatchHeader header)
    {
        if (header.IsIdempotent)
        {
            var covered = batch[RecordBatchHeader.LengthAt..RecordBatchHeader.Size];
            var shift = new ChecksumShift(batch.Length - RecordBatchHeader.Size);
            var restCrc = shift.Toggle(covered, header.Crc);
            var anonymous = header with { ProducerId = -1, ProducerEpoch = -1, BaseSequence = -1 };
            anonymous.Write(batch);
            (anonymous with { Crc = shift.Toggle(covered, restCrc) }).Write(batch);
        }
    }

    private sealed class ConfirmedRefusal(Proposal proposal, string reason) : PendingRead
    {
        protected override void OnCompleted() => proposal.Fail(ErrorCode.OffsetOutOfRange, reason);

        protected override void OnFailed(ErrorCode code, string message) => proposal.Fail(code, message);
    }
}
