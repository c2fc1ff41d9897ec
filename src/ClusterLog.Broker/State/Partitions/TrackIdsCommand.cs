using ClusterLog.Broker.State.Machines;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Gives a partition's records their ids, when those are first used. Only the first such command counts. Needs
/// <see cref="FeatureLevel.Streams"/>.
/// </summary>
/// <param name="Marks">From the leader's indexes, ascending. The last is at the end of the log.</param>
[Command(113)]
internal sealed partial record TrackIdsCommand(IReadOnlyList<IdMark> Marks) : IPartitionCommand
{
    /// <summary>On a serving leader. Completes at once if the partition has ids.</summary>
    public static void Propose(Partition partition, Proposal proposal)
    {
        if (partition.Ids is not null)
        {
            proposal.Complete();
            return;
        }

        var marks = ReadIndexes(partition)
            .Where(point => point.Offset >= partition.StartOffset)
            .DistinctBy(static point => point.Offset)
            .Select(static point => new IdMark(point.Offset, Math.Max(1, point.Time)))
            .ToList();
        var kept = Math.Min(marks.Count, IdMarks.MarksMax);
        var sample = Enumerable.Range(0, kept)
            .Select(i => marks[(int)(i * (marks.Count - 1L) / Math.Max(1, kept - 1))]);
        var command = new TrackIdsCommand([.. sample]).Encode();
        partition.Replica.Propose(proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, command);
    }

    /// <summary>Logs the command ahead of another proposal, if it is needed and the feature level allows.</summary>
    public static void ProposeBefore(Partition partition, Proposal next)
    {
        if (partition.Ids is null && partition.Replica.Services.FeatureLevel() >= FeatureLevel.Streams)
        {
            Propose(partition, new UnattendedProposal { DeadlineMilliseconds = next.DeadlineMilliseconds });
        }
    }

    /// <summary>Replicas may lack deleted records, so the ids at the start get the time of the next mark.</summary>
    public IdMarks ToMarks(long startOffset)
    {
        var marks = Marks.Where(mark => mark.Offset >= startOffset).DefaultIfEmpty(Marks[^1]).ToArray();
        marks[0] = marks[0] with { Offset = startOffset };
        return new IdMarks(marks, Marks[^1].Time);
    }

    /// <summary>Offsets with the highest stored timestamp before them, from all tiers.</summary>
    private static IEnumerable<(long Offset, long Time)> ReadIndexes(Partition partition)
    {
        var (log, newest, next) = (partition.Replica.Log, long.MinValue, 0L);
        var segments = log.FirstOffsetOnDisk > partition.StartOffset ? partition.Remote?.Segments : null;
        foreach (var segment in segments ?? [])
        {
            yield return (segment.BaseOffset, newest);
            (newest, next) = (Math.Max(newest, segment.Info.MaxTimestamp), segment.NextOffset);
        }

        foreach (var (offset, time) in log.ListTimePoints().Where(point => point.Offset >= next))
        {
            yield return (offset, Math.Max(newest, time));
        }
    }

    private void Validate(ref WireReader reader)
    {
        if (reader.Ok && Marks.Count == 0)
        {
            reader.Fail("at least one mark", "none");
        }
    }
}
