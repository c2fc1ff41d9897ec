using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Balancing;

/// <summary>
/// Which replicas of a group may lead it. Leader racks come first, then a pin, then the speed of the links. A rule
/// that would leave nobody is skipped, so none of them makes a group unavailable. Pure.
/// </summary>
/// <param name="able">The brokers that can lead.</param>
/// <param name="slow">The brokers that are far away or have thin links.</param>
internal sealed class LeaderChoice(LeaderRacks racks, IReadOnlySet<int> able, IReadOnlySet<int> slow)
{
    /// <summary>The candidates, in the order of the partition's replicas.</summary>
    public ReplicaId[] Of(PartitionInfo partition)
    {
        ReplicaId[] candidates = [.. partition.Replicas.Where(IsAble)];

        // Which replica leads a disputed partition decides what its readers see.
        if (partition.Dispute is not null)
        {
            return candidates;
        }

        candidates = InRacks(candidates, partition.Config);
        var isPinned = partition.IsPinned && candidates.FirstOrDefault() == partition.Replicas[0];
        return isPinned ? candidates : WithoutSlow(candidates);
    }

    /// <summary>Who is to be the controller; none if no voter can.</summary>
    public ReplicaId OfController(IEnumerable<ReplicaId> voters) =>
        WithoutSlow(InRacks([.. voters.Where(IsAble)], TopicConfig.Default)).FirstOrDefault();

    private bool IsAble(ReplicaId replica) => able.Contains(replica.Value);

    private ReplicaId[] InRacks(ReplicaId[] candidates, TopicConfig config) =>
        racks.Of(config).Length == 0 ? candidates : Narrow(candidates, replica => racks.Prefers(config, replica.Value));

    private ReplicaId[] WithoutSlow(ReplicaId[] candidates) =>
        slow.Count == 0 ? candidates : Narrow(candidates, replica => !slow.Contains(replica.Value));

    private static ReplicaId[] Narrow(ReplicaId[] candidates, Predicate<ReplicaId> isWanted)
    {
        var wanted = Array.FindAll(candidates, isWanted);
        return wanted.Length > 0 ? wanted : candidates;
    }
}
