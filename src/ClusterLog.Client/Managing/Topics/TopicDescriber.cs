using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Managing;

/// <summary>Describes a topic, with the offsets that the leaders of its partitions report.</summary>
internal sealed class TopicDescriber(ClusterAccess access)
{
    private readonly OffsetLookup _lookup = new(access);

    public async Task<TopicDescription> DescribeAsync(string name, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return await access.RetryAsync(token => DescribeOnceAsync(name, isNew: false, token), cancellationToken)
            .ConfigureAwait(false);
    }

    public async Task<TopicDescription> DescribeOnceAsync(string name, bool isNew, CancellationToken cancellationToken)
    {
        var response = await access.CallAnyOnceAsync<DescribeTopicRequest, DescribeTopicResponse>(
            new DescribeTopicRequest(name), cancellationToken).ConfigureAwait(false);
        int[] partitions = [.. response.Partitions.Where(partition => partition.LeaderId != 0)
            .Select(partition => partition.Partition)];
        // The describing broker's own replica may be far behind, so its offsets are used only for a new topic.
        var earliest = await _lookup.FindAvailableAsync(name, partitions, OffsetLookup.Earliest, cancellationToken)
            .ConfigureAwait(false);
        var latest = await _lookup.FindAvailableAsync(name, [.. earliest.Keys], OffsetLookup.Latest, cancellationToken)
            .ConfigureAwait(false);
        var partitionsInOrder = response.Partitions.OrderBy(partition => partition.Partition);
        return new TopicDescription(
            response.Name,
            response.ReplicaCount,
            [
                .. partitionsInOrder.Select(partition => new PartitionDescription(
                    partition.Partition,
                    partition.LeaderId == 0 ? null : new BrokerId(partition.LeaderId),
                    (long)partition.LeaderTerm,
                    [.. partition.Replicas.Select(replica => new BrokerId(replica))],
                    ToOffset(earliest.GetValueOrDefault(partition.Partition)?.Offset
                        ?? (isNew ? partition.EarliestOffset : -1)),
                    ToOffset(latest.GetValueOrDefault(partition.Partition)?.Offset
                        ?? (isNew ? partition.LatestOffset : -1)))
                {
                    CountedRecords = latest.GetValueOrDefault(partition.Partition)?.Records,
                    LocalBytes = latest.GetValueOrDefault(partition.Partition)?.LocalBytes,
                    TieredBytes = latest.GetValueOrDefault(partition.Partition)?.TieredBytes,
                }),
            ])
        {
            Id = response.TopicId,
            Config = response.Config,
        };
    }

    private static Offset? ToOffset(long offset) => offset < 0 ? null : new Offset(offset);
}
