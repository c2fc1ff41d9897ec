using ClusterLog.Broker.State.Machines;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Evicts the producers whose last batch lies before an offset. Needs <see cref="FeatureLevel.ProducerBudget"/>.
/// </summary>
[Command(116, Exact = true)]
internal sealed partial record EvictProducersCommand(long BeforeOffset) : IPartitionCommand
{
    private const long ProposalTimeoutMs = 10_000;

    /// <summary>Proposes the command if this replica leads and has such producers. On the shard's thread.</summary>
    public void Propose(Partition partition)
    {
        var replica = partition.Replica;
        var isAllowed = partition.IsServing && replica.Services.FeatureLevel() >= FeatureLevel.ProducerBudget;
        if (!isAllowed || !partition.Producers.HasIdleBefore(BeforeOffset))
        {
            return;
        }

        var proposal = new UnattendedProposal { DeadlineMilliseconds = replica.NowMilliseconds + ProposalTimeoutMs };
        replica.Propose(proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, this.Encode());
    }
}
