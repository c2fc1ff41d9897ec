using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.Controllers.Balancing;

/// <summary>What a broker's status says about leader racks.</summary>
/// <param name="Idle">Why the broker leads nothing, if leader racks are the reason.</param>
/// <param name="Outvoted">That its own setting does not apply, or null.</param>
/// <param name="Unplaced">That partitions have no replica in their leader racks, or null.</param>
internal sealed record RackFindings(string? Idle, string? Outvoted, string? Unplaced)
{
    public static RackFindings None { get; } = new(null, null, null);

    public static RackFindings Of(MetadataSnapshot snapshot, LeaderPlan plan, int broker)
    {
        if (!snapshot.Brokers.TryGetValue(broker, out var self))
        {
            return None;
        }

        var racks = new LeaderRacks(snapshot.Brokers);
        var outvoted = self.LeaderRacks == racks.OfCluster
            ? null
            : $"Replication.LeaderRacks is \"{self.LeaderRacks}\" on broker {broker}, but \"{racks.OfCluster}\" "
                + "applies, which is the value of most brokers";
        var steered = snapshot.ByGroup.Values.Where(partition => racks.Of(partition.Config).Length > 0).ToList();
        var isPassedOver = plan.Counts.TryGetValue(broker, out var count) && count == 0
            && steered.Exists(held => !held.ReplicaOn(broker).IsNone && !racks.Prefers(held.Config, broker));
        var idle = isPassedOver ? "leads no partition, because it is outside the leader racks" : null;
        return new(idle, outvoted, DescribeUnplaced(snapshot, racks, steered.FindAll(held => !racks.IsPlaced(held))));
    }

    private static string? DescribeUnplaced(MetadataSnapshot snapshot, LeaderRacks racks, List<PartitionInfo> unplaced)
    {
        if (unplaced.MinBy(static partition => partition.Group) is not { } first)
        {
            return null;
        }

        var others = unplaced.Count == 1 ? "" : $", like {HumanFormat.Count(unplaced.Count - 1, "other partition")}";
        var setting = first.Config.LeaderRacks.Length > 0 ? TopicSetting.LeaderRacks : "Replication.LeaderRacks";
        var advice = snapshot.Brokers.Keys.Any(broker => racks.Prefers(first.Config, broker))
            ? "run \"clusterlog rebalance --execute\""
            : $"no broker is there, so check {setting}";
        return $"{first} has no replica in its leader racks ({racks.Of(first.Config)}){others}: {advice}";
    }
}
