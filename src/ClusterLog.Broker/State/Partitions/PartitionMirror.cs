using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Decides who may write to a partition that is or was a mirror. Owned by the group's shard.
/// </summary>
/// <remarks>
/// Invariant: every replica's log is copied entries, then a fence, then produced entries. A serving leader has applied
/// all entries of earlier terms, so its applied state and its own proposals tell it whether the log has a fence.
/// </remarks>
internal sealed class PartitionMirror(Partition partition)
{
    // The terms in which this replica last proposed a copy and a fence.
    private Term? _copiedIn;
    private Term? _fencedIn;

    // The highest timestamp that this replica has proposed, for history whose age marks are not timestamps.
    private long _newestMs;

    /// <summary>Replicated; null before the first command.</summary>
    public MirrorProgress? Progress { get; set; }

    public MirrorPosition Position
    {
        get
        {
            var (isFenced, _, offset, checkpoint) = Progress ?? MirrorProgress.Initial;
            var end = isFenced ? offset : partition.HighWatermark;

            // Batches may commit without their command. An older mark would make the source seem truncated.
            var mark = offset == end ? checkpoint.Mark : MirrorCheckpoint.NoMark;
            return new(Math.Min(partition.StartOffset, end), end, isFenced, checkpoint with { Mark = mark })
            {
                Transactions = Progress?.Transactions ?? [],
            };
        }
    }

    /// <summary>Whether it is a mirror that has never caught up.</summary>
    public bool IsInFirstCopy => partition.Address.Config.IsMirror && Position.Checkpoint.CaughtUpAtMs <= 0;

    private Replica Replica => partition.Replica;

    private bool HasFenceInLog => Progress is { IsFenced: true } || _fencedIn == Replica.Term;

    /// <summary>On a serving leader: null if the partition can become a mirror.</summary>
    public BrokerException? RefuseClaim() => HasFenceInLog || Replica.Log.NextOffset > 0
        ? new(ErrorCode.TopicAlreadyExists, "This cluster has a topic with this name that has been written to.")
        : null;

    /// <summary>
    /// Prepares an unused partition to become a mirror. Producers are not refused, but the first one fences it, so no
    /// copy can ever follow a produced record.
    /// </summary>
    public void Claim(Proposal proposal)
    {
        if (RefuseClaim() is { } refusal)
        {
            proposal.Fail(refusal.Code, refusal.Message);
            return;
        }

        _copiedIn = Replica.Term;
        Propose(proposal, new MirroredCommand(0, 0, MirrorCheckpoint.None).Encode());
    }

    /// <summary>On a serving leader: appends what the log lacks, then trims and stores the checkpoint.</summary>
    /// <param name="proposal">Completes when all of that is committed.</param>
    public void Append(Proposal proposal, CopiedRange range)
    {
        if (HasFenceInLog || !partition.Address.Config.IsMirror)
        {
            proposal.Fail(ErrorCode.ProducerFenced, $"{partition.Address} is fenced, so it takes no more copies.");
            return;
        }

        if (range.From > Replica.Log.NextOffset)
        {
            PartitionImport.Refuse(partition, proposal, $"the copy starts at {range.From}");
            return;
        }

        _copiedIn = Replica.Term;
        if (range.Batches.Length > 0)
        {
            // Before any trim, so that the ids are the source's whenever that starts to use them.
            TrackIdsCommand.ProposeBefore(partition, proposal);
        }

        if (!TryProposeTransactions(proposal, range))
        {
            return;
        }

        var markedMs = partition.Ages.Times?.Marks is [.., var last] ? last.At : 0;
        var newestMs = IsInFirstCopy && range.AgesFromCopy ? _newestMs : markedMs;
        var appender = new MirrorAppender(partition, proposal, isHistory: IsInFirstCopy, newestMs);
        if (!appender.TryAppend(range))
        {
            return;
        }

        _newestMs = appender.NewestMs;

        // The checkpoint of a late or repeated call may describe an earlier end.
        var checkpoint = range.NextOffset == Replica.Log.NextOffset ? range.Checkpoint : MirrorCheckpoint.None;
        var isStored = checkpoint == MirrorCheckpoint.None || checkpoint == Position.Checkpoint;
        var start = Math.Min(range.StartOffset, Replica.Log.NextOffset);
        isStored &= range.Transactions is null;
        if (isStored && start <= partition.StartOffset && range.NextOffset <= partition.HighWatermark)
        {
            proposal.Complete();
            return;
        }

        Propose(proposal, new MirroredCommand(Math.Max(0, start), appender.AgesFromMs(range), checkpoint).Encode());
    }

    /// <summary>On a serving leader: installs the source's queue state.</summary>
    /// <param name="proposal">Fails with OffsetOutOfRange if the state is about records that are not here yet.</param>
    public void Install(Proposal proposal, ReadOnlyMemory<byte> command, long endOffsetMin)
    {
        if (HasFenceInLog || !partition.Address.Config.IsMirror)
        {
            proposal.Fail(ErrorCode.ProducerFenced, $"{partition.Address} is fenced, so its queues are its own.");
        }
        else if (endOffsetMin > partition.HighWatermark)
        {
            proposal.Fail(
                ErrorCode.OffsetOutOfRange,
                $"{partition.Address} ends at {partition.HighWatermark}; the source's queues are at {endOffsetMin}.");
        }
        else
        {
            TrackIdsCommand.ProposeBefore(partition, proposal);
            Propose(proposal, command);
        }
    }

    /// <summary>On a serving leader: ends the copy. May be repeated.</summary>
    public void Fence(Proposal proposal, MirrorCheckpoint checkpoint)
    {
        if (Progress is { IsFenced: true })
        {
            proposal.Complete();
            return;
        }

        var config = partition.Address.Config;
        var now = Math.Max(0, Replica.Services.Clock.LatestMs);
        var cutoff = Excess.CutoffOf(config.HasRetention ? Excess.LimitOf(config.RetentionMs) : 0, now);
        Propose(proposal, new MirrorFenceCommand(now, Math.Max(0, cutoff), checkpoint).Encode());
        if (!proposal.IsAnswered)
        {
            _fencedIn = Replica.Term;
        }
    }

    /// <summary>On a serving leader: whether clients may write or delete. If not, fails the write.</summary>
    public bool Admits(Waiting write)
    {
        var address = partition.Address;
        if (address.Config.IsMirror && HasFenceInLog)
        {
            // The promotion may be complete, with this broker's metadata behind.
            write.Fail(ErrorCode.MetadataNotAvailable, $"Topic \"{address.Topic}\" is being promoted.");
        }
        else if (address.Config.IsMirror)
        {
            write.Fail(ErrorCode.ReadOnlyMirror, address.DescribeReadOnly());
        }
        else if (!HasFenceInLog && (Progress is not null || _copiedIn == Replica.Term))
        {
            // A deposed leader, a claimed partition, or a restored mirror whose link was left out.
            var fence = new UnattendedProposal { DeadlineMilliseconds = write.DeadlineMilliseconds };
            Fence(fence, MirrorCheckpoint.None);
            if (fence.IsAnswered)
            {
                write.Fail(ErrorCode.TooManyRequests, $"{address} is busy or is changing its leader.");
            }
        }

        return !write.IsAnswered;
    }

    public void Apply(MirroredCommand command)
    {
        if (Progress is null || Progress == MirrorProgress.Initial)
        {
            Progress = MirrorProgress.Initial with { Origin = Math.Min(command.StartOffset, partition.HighWatermark) };
        }

        if (command.Checkpoint != MirrorCheckpoint.None)
        {
            Progress = Progress with { Offset = partition.HighWatermark, Checkpoint = command.Checkpoint };
        }

        var times = partition.Ages.Times ??= new AppendTimes(trackedFrom: 0);
        if (command.AgesFromMs > 0)
        {
            times.AddOrExtend(partition.HighWatermark, command.AgesFromMs);
        }
    }

    public void Apply(MirrorTransactionsCommand command)
    {
        var progress = Progress ?? MirrorProgress.Initial;
        var end = partition.HighWatermark;

        // What an interrupted append has left beyond the log's end comes again with its batches.
        var kept = progress.Transactions.Where(one => one.SeenAtMs >= command.WholeBeforeMs && one.Span.First < end);
        var added = command.Added.Where(one => one.Span.End > end);
        Progress = progress with
        {
            Transactions = CopiedTransaction.Limit(kept.Concat(added), CopiedTransaction.PerPartitionMax),
        };
    }

    public void Apply(MirrorFenceCommand fence)
    {
        if (Progress is not { IsFenced: true })
        {
            var checkpoint = fence.Checkpoint == MirrorCheckpoint.None ? Position.Checkpoint : fence.Checkpoint;
            var before = Progress ?? MirrorProgress.Initial;
            Progress = before with { IsFenced = true, Offset = partition.HighWatermark, Checkpoint = checkpoint };
            (partition.Ages.Times ??= new AppendTimes(trackedFrom: 0)).DeferExpired(fence.ExpiredBeforeMs, fence.NowMs);
        }
    }

    private bool TryProposeTransactions(Proposal proposal, CopiedRange range)
    {
        if (range.Transactions is null || Replica.Services.FeatureLevel() < FeatureLevel.Failover)
        {
            return true;
        }

        var entry = new UnattendedProposal { DeadlineMilliseconds = proposal.DeadlineMilliseconds };
        Propose(entry, range.Transactions.Encode());
        if (entry.IsAnswered)
        {
            proposal.Fail(ErrorCode.TooManyRequests, $"{partition.Address} is busy or is changing its leader.");
        }

        return !entry.IsAnswered;
    }

    private void Propose(Proposal proposal, ReadOnlyMemory<byte> command) =>
        Replica.Propose(proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, command);
}
