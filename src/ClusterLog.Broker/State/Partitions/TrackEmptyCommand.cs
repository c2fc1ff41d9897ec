using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Makes a partition track its <see cref="EmptyOffsets"/> from this entry on. Repeating it changes
/// nothing. Needs <see cref="FeatureLevel.QueueModel"/>.
/// </summary>
[Command(64, Exact = true)]
internal sealed partial record TrackEmptyCommand : IPartitionCommand
{
    /// <summary>
    /// Logs the command ahead of a proposal that may add empty offsets, unless they are tracked already.
    /// </summary>
    public static void ProposeBefore(Partition partition, Proposal next)
    {
        var replica = partition.Replica;
        if (partition.Records.Empty is null && replica.Services.FeatureLevel() >= FeatureLevel.QueueModel)
        {
            var proposal = new UnattendedProposal { DeadlineMilliseconds = next.DeadlineMilliseconds };
            var command = new TrackEmptyCommand().Encode();
            replica.Propose(proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, command);
        }
    }

    public static void Apply(Partition partition)
    {
        if (partition.Records.Empty is null)
        {
            partition.Records.Empty = new EmptyOffsets();
            foreach (var (first, end) in partition.Aborted.Ranges)
            {
                partition.Records.Empty.Append(first, end, end - first);
            }
        }
    }
}
