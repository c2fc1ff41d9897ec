using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Storage;

namespace ClusterLog.Broker.State.Partitions;

/// <content>Where the partition begins: who asks for it, what the command does, and what it frees.</content>
internal sealed partial class Partition
{
    /// <summary>
    /// How far retention has come while <see cref="ScheduledWork"/> keeps <see cref="StartOffset"/> behind; else 0. Replicated.
    /// </summary>
    public long ExpiredTo { get; private set; }

    /// <summary>The oldest offset that consumers can read.</summary>
    public long FirstOffset => Math.Max(FirstWorkOffset, ExpiredTo);

    public RecordAges Ages { get; }

    public DelayIndex Delays { get; private set; }

    /// <summary>Judges a trim and proposes it.</summary>
    public void ProposeTrim(TrimWork work)
    {
        if (!Replica.IsReadyToServe)
        {
            work.Fail(
                Replica.Leads ? ErrorCode.LeaderNotAvailable : ErrorCode.NotLeader,
                $"{Address} is led by broker {Replica.Leader} in term {Replica.Term}.");
        }
        else if (work.StartOffset > HighWatermark)
        {
            work.Fail(
                ErrorCode.OffsetOutOfRange,
                $"{Address} holds offsets {FirstOffset} to {HighWatermark - 1}; asked to begin at {work.StartOffset}.");
        }
        else if (work.StartOffset <= StartOffset)
        {
            work.Complete();
        }
        else
        {
            ProposeStart(work, work.StartOffset);
        }
    }

    /// <summary>Proposes to begin at an offset, which the command's own entry judges.</summary>
    public void ProposeStart(Proposal proposal, long startOffset)
    {
        var command = PartitionCommandCodec.Encode(new TrimCommand(startOffset));
        Replica.Propose(proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, command);
    }

    /// <inheritdoc/>
    /// <remarks>
    /// Whole checkpoints only: the log goes on behind one that lies at or before the start offset. What is between the
    /// two stays on disk until a checkpoint has come closer, and is read by nobody.
    /// </remarks>
    public void TrimLog(PartitionLog log)
    {
        if (StartOffset > 0)
        {
            // Message ids are read from the log after a restart, so their batches stay on disk as far as retention.bytes allows.
            var config = Address.Config;
            var idsFrom = config.DeduplicationMs == 0 ? StartOffset : MessageIdsFrom;
            if (idsFrom < StartOffset && config.RetentionBytes != TopicConfig.Unlimited)
            {
                idsFrom = Math.Max(idsFrom, log.OffsetOfLastBytes(config.RetentionBytes));
            }

            log.TrimToOffset(Math.Min(StartOffset, idsFrom));
        }
    }

    private void Trim()
    {
        Replica.Trim();
        if (StartOffset == HighWatermark && Replica.Log.FirstOffset < StartOffset)
        {
            // Everything is deleted, and perhaps nothing more will come: no later checkpoint would let it go.
            Replica.SaveCheckpoint();
        }
    }

    private void ApplyTrim(TrimCommand trim)
    {
        var start = Math.Min(trim.StartOffset, HighWatermark);
        if (start > StartOffset)
        {
            StartOffset = start;
            _isTrimDue = true;
            _queues?.OnTrimmed(start);
            Ages.Times?.TrimTo(start);
            ExpiredTo = ExpiredTo > start ? ExpiredTo : 0;
        }
    }

    private void ApplyExpire(ExpireCommand expire)
    {
        var end = Math.Min(expire.End, HighWatermark);
        if (end > StartOffset)
        {
            ExpiredTo = expire.Subscription == LogIndex.Zero ? Math.Max(ExpiredTo, end) : ExpiredTo;
            Queues.Expire(expire.Subscription, OffsetRanges.Intersect(expire.Ranges, [(StartOffset, end)]));
        }
    }
}
