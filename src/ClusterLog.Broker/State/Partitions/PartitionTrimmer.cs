using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Clocks;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>Owns a partition's start offset: proposes and applies trims, and cuts the log. Owned by the group's shard.</summary>
internal sealed class PartitionTrimmer(Partition partition) : IPartitionFeature
{
    private const long HoldCheckMs = 10_000;

    private bool _isTrimDue;

    /// <summary>The oldest offset that has not been trimmed. Replicated: the same on all replicas at the same entry.</summary>
    public long StartOffset { get; private set; }

    /// <summary>
    /// How far retention has come while <see cref="ScheduledWork"/> keeps <see cref="StartOffset"/> behind; else 0. Replicated.
    /// </summary>
    public long ExpiredTo { get; private set; }

    /// <summary>What is in the object store; null before the first upload. Replicated.</summary>
    public RemoteManifest? Remote { get; private set; }

    public BackupHolds Holds { get; private set; } = BackupHolds.None;

    /// <summary>The offset from which records must stay in storage, local or remote. Replicated.</summary>
    public long KeptFrom => Math.Min(partition.Ids?.Marks.From ?? StartOffset, Holds.From);

    private Replica Replica => partition.Replica;

    private PartitionInfo Address => partition.Address;

    public PartitionState Capture(in PartitionState state) => state with
    {
        StartOffset = StartOffset,
        ExpiredTo = ExpiredTo,
        Remote = Remote,
        Holds = Holds.IsEmpty ? null : Holds,
    };

    public void Restore(in PartitionState state) =>
        (StartOffset, ExpiredTo, Remote, Holds) = (state.StartOffset, state.ExpiredTo, state.Remote, state.Holds ?? BackupHolds.None);

    /// <summary>Judges a trim and proposes it.</summary>
    public void ProposeTrim(TrimWork work)
    {
        if (!Replica.IsReadyToServe)
        {
            work.Fail(
                Replica.Leads ? ErrorCode.LeaderNotAvailable : ErrorCode.NotLeader,
                LeaderText.Describe($"{Address}", Replica.Leader, Replica.Term));
        }
        else if (work.StartOffset > partition.HighWatermark)
        {
            work.Fail(
                ErrorCode.OffsetOutOfRange,
                $"{Address} holds offsets {partition.FirstOffset} to {partition.HighWatermark - 1}; cannot trim it to "
                + $"offset {work.StartOffset}.");
        }
        else if (work.StartOffset <= StartOffset)
        {
            work.Complete();
        }
        else if (partition.Admits(work))
        {
            ProposeStart(work, work.StartOffset);
        }
    }

    /// <summary>Proposes to begin at an offset, which the command's own entry judges.</summary>
    public void ProposeStart(Proposal proposal, long startOffset)
    {
        var command = new TrimCommand(startOffset).Encode();
        Replica.Propose(proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, command);
    }

    /// <summary>Deletes the part of the log that is no longer needed.</summary>
    /// <remarks>
    /// Whole checkpoints only: the log goes on behind one that lies at or before the start offset. What is between the
    /// two stays on disk until a checkpoint has come closer, and is read by nobody.
    /// </remarks>
    public void TrimLog(PartitionLog log)
    {
        if (Remote is { } remote && remote.LocalStart > KeptFrom)
        {
            log.TrimToOffset(remote.LocalStart);
        }
        else if (StartOffset > 0)
        {
            // Message ids are read from the log after a restart, so their batches stay on disk as far as retention.bytes allows.
            var config = Address.Config;
            var idsFrom = config.DeduplicationMs == 0 ? StartOffset : partition.MessageIdsFrom;
            if (idsFrom < StartOffset && config.RetentionBytes != TopicConfig.Unlimited)
            {
                idsFrom = Math.Max(idsFrom, log.OffsetOfLastBytes(config.RetentionBytes));
            }

            log.TrimToOffset(Math.Min(KeptFrom, idsFrom));
        }
    }

    public void Apply(TrimCommand trim)
    {
        var start = Math.Min(trim.StartOffset, partition.HighWatermark);
        partition.Ids?.OnTrimming(start);
        if (start > StartOffset)
        {
            var unopened = new UnopenedWork(partition);
            StartOffset = start;
            Remote = Remote?.TrimTo(KeptFrom);
            _isTrimDue = true;
            partition.ExistingQueues?.OnTrimmed(start);
            unopened.CountDeleted();
            partition.Ages.Times?.TrimTo(start);
            ExpiredTo = ExpiredTo > start ? ExpiredTo : 0;
        }
    }

    public void Apply(ExpireCommand expire)
    {
        var end = Math.Min(expire.End, partition.HighWatermark);
        if (end > StartOffset)
        {
            ExpiredTo = expire.Subscription == LogIndex.Zero ? Math.Max(ExpiredTo, end) : ExpiredTo;
            var unopened = new UnopenedWork(partition);
            partition.Queues.Expire(expire.Subscription, OffsetRanges.Intersect(expire.Ranges, [(StartOffset, end)]));
            unopened.CountDeleted();
        }
    }

    public void Apply(UploadedCommand uploaded) => Remote = (Remote ?? RemoteManifest.Empty).Apply(uploaded).TrimTo(KeptFrom);

    public void Apply(DataKeyCommand key) => Remote = (Remote ?? RemoteManifest.Empty).Apply(key);

    public void Apply(LocalStartCommand local) => (Remote, _isTrimDue) = (Remote?.Apply(local), true);

    public void Apply(BackupHoldCommand command)
    {
        var before = KeptFrom;
        Holds = Holds.Apply(command, StartOffset);
        Remote = Remote?.TrimTo(KeptFrom);
        _isTrimDue |= KeptFrom > before;
        WatchHolds();
    }

    public void WatchHolds()
    {
        if (DisputeHold.IsOutdated(partition) && Replica.Leads)
        {
            Replica.CallAt(Replica.NowMilliseconds);
        }
        else if (!Holds.IsEmpty && Replica.Leads)
        {
            Replica.CallAt(Replica.NowMilliseconds + HoldCheckMs);
        }
    }

    public void ReleaseExpiredHolds()
    {
        var mayRelease = Replica.IsReadyToServe && Replica.Services.Clock.Trust != ClockTrust.None;
        foreach (var (id, _, until) in Holds.All)
        {
            // Also one that ends too far ahead: an earlier leader's clock was wrong.
            if (mayRelease && id != DisputeHold.Id && until - partition.UnixNow is < 0 or > 2 * BackupHolds.LifetimeMs)
            {
                var proposal = new UnattendedProposal { DeadlineMilliseconds = Replica.NowMilliseconds + HoldCheckMs };
                Replica.Propose(proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, new BackupHoldCommand(id, Until: 0).Encode());
            }
        }

        if (!DisputeHold.TryUpdate(partition))
        {
            WatchHolds();
        }
    }

    /// <summary>Schedules a cut if the log was kept only for message ids that have now expired.</summary>
    public void OnMessageIdsExpired(long from, long to) => _isTrimDue |= from < StartOffset && to > from;

    /// <summary>Cuts the log if the entries just applied allow it.</summary>
    public void OnApplied()
    {
        if (!_isTrimDue)
        {
            return;
        }

        _isTrimDue = false;
        Replica.Trim();
        var localStart = Math.Max(KeptFrom, Remote?.LocalStart ?? 0);
        if (localStart == partition.HighWatermark && Replica.Log.FirstOffsetOnDisk < localStart)
        {
            // Everything is deleted, and perhaps nothing more will come: no later checkpoint would let it go.
            Replica.SaveCheckpoint();

            // On a full disk the checkpoint waits behind all other segment writes.
            var storage = Replica.Log.Storage;
            storage.Lane.RequestSpace(storage.Counters.SegmentQueueBytes + DiskAdmission.CheckpointOverheadBytes);
        }
    }

    void IPartitionFeature.OnMetadataChanged() => WatchHolds();

    void IPartitionFeature.OnLeaderChanged(bool leads) => WatchHolds();

    void IPartitionFeature.OnDue(long nowMilliseconds) => ReleaseExpiredHolds();
}
