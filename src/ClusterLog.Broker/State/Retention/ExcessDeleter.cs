using ClusterLog.Broker.State.Queues;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Retention;

/// <summary>
/// Proposes the deletion of what exceeds a topic's limits: a trim up to the first <see cref="ScheduledWork"/>, and an
/// <see cref="ExpireCommand"/> for the rest. One for each term of leadership; owned by the group's shard.
/// </summary>
internal sealed class ExcessDeleter(IRetentionHost partition)
{
    private const long RetryMilliseconds = 1_000;

    private UnattendedProposal? _proposal;
    private int _sparedRanges;

    /// <summary>Whether it is possible, and cheap enough, to delete right after a commit.</summary>
    public bool CanDeleteNow => CanPropose && _sparedRanges <= ScheduledWork.RangesPerCommitMax;

    // A redrive that is not applied yet may name records that look done, and a reschedule some that look overdue.
    private bool CanPropose =>
        partition.IsServing && _proposal is not { IsAnswered: false } && partition.ExistingQueues?.IsGoingBack != true;

    private Replica Replica => partition.Replica;

    /// <param name="doneTo">Records below this offset are done, and go in any case.</param>
    /// <param name="excess">What the limits would delete.</param>
    public void Delete(long doneTo, Excess excess)
    {
        var end = Math.Max(doneTo, excess.End);
        if (end <= partition.StartOffset)
        {
            return;
        }

        if (CanPropose)
        {
            // A compacted topic spares no scheduled work, but its share groups may still owe dead letters.
            if (partition.Address.Config.RefuseQueues() is not null)
            {
                end = Math.Min(end, ScheduledWork.FirstDeadOffset(partition));
            }

            var spared = ScheduledWork.FindSpared(partition, LogIndex.Zero, Math.Max(doneTo, partition.StartOffset), excess);
            _sparedRanges = spared.Count;
            Propose(spared.Count > 0 ? spared[0].First : end, end, spared);
        }

        // A proposal may fail, and spared records get done or overdue.
        Replica.CallAt(Replica.NowMilliseconds + (CanPropose ? partition.Ages.StepMilliseconds : RetryMilliseconds));
    }

    private void Propose(long start, long end, List<(long First, long End)> spared)
    {
        if (start > partition.StartOffset)
        {
            Replica.Services.Logger.RetentionTrims(partition.Address.ToString(), partition.StartOffset, start);
            partition.ProposeStart(NewProposal(), start);
        }

        if (start < end && Replica.Services.FeatureLevel() >= FeatureLevel.Safeguards)
        {
            var ranges = partition.Freed.Admit(OffsetRanges.Except([(start, end)], spared));
            var command = new ExpireCommand(LogIndex.Zero, end, [.. ranges.Take(ExpireCommand.RangesMax)]);
            if (command.Ranges.Count > 0 || end > partition.ExpiredTo)
            {
                Replica.Propose(NewProposal(), EntryKind.Command, offsetCount: 0, maxTimestamp: 0, command.Encode());
            }
        }
    }

    private UnattendedProposal NewProposal() =>
        _proposal = new UnattendedProposal { DeadlineMilliseconds = Replica.NowMilliseconds + PartitionRetention.TrimTimeoutMilliseconds };
}
