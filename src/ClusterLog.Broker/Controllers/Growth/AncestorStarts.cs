using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>
/// Finds ancestors that still have records below their splits. In a compacted topic, a child's records replace or
/// delete these, so they would be their keys' last records again if the child were trimmed first.
/// </summary>
internal static class AncestorStarts
{
    /// <summary>The child's nearest ancestor that has such records, or whose leader has not answered.</summary>
    public static ParentSplit? FindUntrimmed(PartitionInfo child, Dictionary<TopicPartition, PartitionFacts> facts)
    {
        foreach (var split in child.Config.Splits!.AncestorsOf(child.Partition))
        {
            if (split.IsPending
                || !facts.TryGetValue(new(child.Topic, split.Parent), out var parent)
                || (parent.HasRecords && parent.FirstOffset < split.Offset))
            {
                return split;
            }
        }

        return null;
    }

    /// <summary>Refuses to turn compaction on if a child was trimmed before its ancestors.</summary>
    public static async Task RequireInOrderAsync(TopicInfo topic, PartitionProbe probe, CancellationToken cancellation)
    {
        var facts = await probe.AskLeadersAsync(topic.Partitions, cancellation);
        foreach (var child in topic.Partitions.Where(static partition => partition.HasParent))
        {
            var isWhole = facts.TryGetValue(new(topic.Name, child.Partition), out var own) && own.FirstOffset == 0;
            if (!isWhole && FindUntrimmed(child, facts) is { } split)
            {
                throw Refuse(child, split, facts);
            }
        }
    }

    public static BrokerException Refuse(
        PartitionInfo child, ParentSplit split, Dictionary<TopicPartition, PartitionFacts> facts)
    {
        var parent = new TopicPartition(child.Topic, split.Parent);
        if (split.IsPending || !facts.ContainsKey(parent) || !facts.ContainsKey(new(child.Topic, child.Partition)))
        {
            return new(ErrorCode.LeaderNotAvailable, $"Cannot tell yet whether {child} is trimmed before {parent}.");
        }

        return new(
            ErrorCode.InvalidArgument,
            $"{child} took its keys from {parent}. In a compacted topic, replaced and deleted values come back if it "
            + $"is trimmed first. Trim {parent} to offset {split.Offset}, and try again.");
    }
}
