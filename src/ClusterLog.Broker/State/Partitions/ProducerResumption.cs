using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Decides at which sequence an unknown producer continues, in a partition that evicts producers or whose topic has
/// replaced the one that the producer wrote to. Leader only.
/// </summary>
/// <remarks>
/// Kafka takes the first batch that it sees. If an earlier batch is still being retried, the two change places. Here
/// the first attempt gets a transient error instead. Clients retry from their oldest batch, so the lowest sequence is
/// taken when it arrives again. If an even earlier batch follows, <see cref="ProducerState.ResumedAt"/> has it refused.
/// </remarks>
internal sealed class ProducerResumption
{
    private const int CandidatesMax = 10_000;

    /// <summary>After this long, a batch that was not retried no longer blocks later ones.</summary>
    private const long CandidateLifetimeMs = 30_000;

    private const long ProposalTimeoutMs = 10_000;

    // For each producer, the lowest batch seen.
    private readonly Dictionary<long, (int Epoch, int Sequence, long SeenAt)> _candidates = [];
    private Term _trackingProposedIn;

    /// <summary>
    /// Judges a batch as <see cref="Deduplication"/> does, unless its producer may continue from elsewhere.
    /// </summary>
    public SequenceCheck Review(Partition partition, ProducerTable table, Deduplication known, ProduceWork work)
    {
        var replica = partition.Replica;
        var batch = work.Header;
        if (!(table.MayHaveEvicted || work.MayContinueSequence) || !known.IsUnknown(batch.ProducerId)
            || replica.Services.FeatureLevel() < FeatureLevel.Resilience)
        {
            return known.Check(batch);
        }

        var isRetryOfLowest = Observe(batch, replica.NowMilliseconds);
        if (batch.BaseSequence == 0 || (isRetryOfLowest && (table.TracksResumed || TryTrack(replica))))
        {
            return SequenceCheck.Append;
        }

        return SequenceCheck.Refuse(
            ErrorCode.LeaderNotAvailable,
            $"{partition.Address} has no state for producer {batch.ProducerId}. "
            + "Retry from the oldest unacknowledged batch to continue.");
    }

    public void OnAppended(long producerId) => _candidates.Remove(producerId);

    /// <summary>Returns whether this batch was seen before, and no lower one was.</summary>
    private bool Observe(in RecordBatchHeader batch, long now)
    {
        var isSeen = _candidates.TryGetValue(batch.ProducerId, out var lowest) && lowest.Epoch == batch.ProducerEpoch;
        if (isSeen && Sequences.IsBefore(lowest.Sequence, batch.BaseSequence)
            && now - lowest.SeenAt < CandidateLifetimeMs)
        {
            return false;
        }

        if (!isSeen && _candidates.Count >= CandidatesMax)
        {
            // This costs the waiting producers one more retry.
            _candidates.Clear();
        }

        _candidates[batch.ProducerId] = (batch.ProducerEpoch, batch.BaseSequence, now);
        return isSeen && lowest.Sequence == batch.BaseSequence;
    }

    // The command precedes the batch in the log, so there is no need to wait for its commit.
    private bool TryTrack(Replica replica)
    {
        if (_trackingProposedIn != replica.Term)
        {
            var proposal = new UnattendedProposal
            {
                DeadlineMilliseconds = replica.NowMilliseconds + ProposalTimeoutMs,
            };
            var command = new TrackResumedCommand().Encode();
            replica.Propose(proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, command);
            _trackingProposedIn = proposal.IsAnswered ? default : replica.Term;
        }

        return _trackingProposedIn == replica.Term;
    }
}
