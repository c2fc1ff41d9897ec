using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Compaction.Horizons;

/// <summary>
/// Finds how far the horizons of partitions that growths have added may move. A tombstone must stay while any replica
/// of an ancestor has the record that it deletes. Pure; one thread at a time.
/// </summary>
internal sealed class AncestorRound
{
    private readonly Dictionary<(GroupId Ancestor, ReplicaId Replica, int Descendant), long> _answers = [];

    /// <summary>Whom to ask about which ancestors.</summary>
    public static IEnumerable<(ReplicaId Broker, GroupId[] Groups)> Questions(
        MetadataSnapshot snapshot, IEnumerable<PartitionInfo> children) =>
        from ancestor in children.SelectMany(child => AncestorsOf(snapshot, child)).DistinctBy(static one => one.Group)
        from replica in ancestor.Replicas
        group ancestor.Group by replica.Value into asked
        from groups in asked.Chunk(CleanQuestion.GroupsMax)
        select (new ReplicaId(asked.Key), groups);

    public void Take(IEnumerable<CleanAnswer> answers)
    {
        foreach (var answer in answers)
        {
            foreach (var (descendant, cleanTo) in answer.Descendants ?? [])
            {
                _answers[(answer.Group, answer.Replica, descendant)] = cleanTo;
            }
        }
    }

    /// <param name="confirmed">
    /// Confirmed after the answers came. A replica that is placed later starts empty, and copies from a clean one.
    /// </param>
    public long LimitOf(PartitionInfo child, MetadataSnapshot confirmed)
    {
        var limit = confirmed.ByGroup.ContainsKey(child.Group) ? long.MaxValue : 0;
        foreach (var ancestor in AncestorsOf(confirmed, child))
        {
            if (ancestor.IsMoving || !ancestor.Leaving.IsEmpty)
            {
                return 0;
            }

            foreach (var replica in ancestor.Replicas)
            {
                limit = Math.Min(limit, _answers.GetValueOrDefault((ancestor.Group, replica, child.Partition)));
            }
        }

        return limit;
    }

    private static IEnumerable<PartitionInfo> AncestorsOf(MetadataSnapshot snapshot, PartitionInfo child) =>
        child.Config.Splits!.AncestorsOf(child.Partition)
            .Select(split => snapshot.FindPartition(child.Topic, split.Parent))
            .OfType<PartitionInfo>();
}
