using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>Finds the offsets in a Kafka commit that provably come from an earlier topic of the same name.</summary>
internal static class ForeignPositions
{
    /// <summary>Returns the indexes of those offsets. Only re-created topics can have any.</summary>
    /// <param name="checks">The offsets, each with its index and its current topic.</param>
    public static async ValueTask<List<int>> FindAsync(
        ServiceRequest request, IReadOnlyList<(int Index, CommittedOffset Offset, TopicInfo Topic)> checks)
    {
        List<int> foreign = [];
        List<(int Index, long Offset, PartitionInfo Partition)> withoutEpoch = [];
        foreach (var (index, offset, topic) in checks)
        {
            if (topic.Epochs.Generation == 0 || !offset.CanSkipRecords)
            {
                continue;
            }

            // No record has epoch 0, and Sarama commits it in place of none.
            if (offset.LeaderEpoch <= 0)
            {
                withoutEpoch.Add((index, offset.Offset, topic.Partitions[offset.Partition]));
            }
            else if (topic.Epochs.Excludes(offset.LeaderEpoch))
            {
                foreign.Add(index);
            }
        }

        if (withoutEpoch.Count == 0)
        {
            return foreign;
        }

        // No consumer of this topic is beyond its end. Without a leader's answer there is no evidence.
        var partitions = withoutEpoch.Select(static check => check.Partition).DistinctBy(static info => info.Group);
        var facts = await request.Services.NewProbe().AskLeadersAsync(partitions, request.Caller.Closed);
        foreach (var (index, offset, partition) in withoutEpoch)
        {
            var key = new TopicPartition(partition.Topic, partition.Partition);
            if (facts.TryGetValue(key, out var known) && offset > known.EndOffset)
            {
                foreign.Add(index);
            }
        }

        return foreign;
    }
}
