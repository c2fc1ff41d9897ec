using ClusterLog.Cli.Connection;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>What a topic held at one moment, and whether a consumer group has processed it by now, whichever member did.</summary>
internal sealed class GroupGoal
{
    private readonly ICluster _cluster;
    private readonly string _group;
    private readonly Dictionary<TopicPartition, long> _ends;

    private GroupGoal(ICluster cluster, string group, Dictionary<TopicPartition, long> ends) =>
        (_cluster, _group, _ends) = (cluster, group, ends);

    /// <summary>The goal is what is there now.</summary>
    public static async Task<GroupGoal> SetAsync(
        ICluster cluster, string group, string topic, CancellationToken cancellationToken)
    {
        var starts = await cluster.ListOffsetsAsync(topic, StartPosition.Earliest, cancellationToken);
        var ends = await cluster.ListOffsetsAsync(topic, StartPosition.Latest, cancellationToken);
        return Of(cluster, group, starts, ends);
    }

    /// <summary>The goal is what lies between these offsets of each partition.</summary>
    public static GroupGoal Of(ICluster cluster, string group, IReadOnlyList<PartitionOffset> starts, IReadOnlyList<PartitionOffset> ends)
    {
        var first = starts.ToDictionary(static one => one.Partition, static one => one.Offset);
        return new GroupGoal(cluster, group, ends.Where(end => end.Offset > first.GetValueOrDefault(end.Partition))
            .ToDictionary(static end => end.Partition, static end => end.Offset!.Value.Value));
    }

    /// <summary>Whether all is processed.</summary>
    /// <param name="assignment">The partitions of the member that asks, all of whose records have been written.</param>
    /// <param name="cancellationToken">Ends the question.</param>
    public async ValueTask<bool> IsReachedAsync(
        IReadOnlyList<AssignedPartition> assignment, CancellationToken cancellationToken)
    {
        var isOwnMissing = false;
        foreach (var own in assignment)
        {
            isOwnMissing |= !Pass(own.Partition, own.Position?.Value);
        }

        if (_ends.Count == 0 || isOwnMissing)
        {
            return _ends.Count == 0;
        }

        // What is left is with other members, or on its way to this one.
        foreach (var partition in await DescribeAsync(cancellationToken))
        {
            Pass(partition.Partition, partition.CommittedOffset?.Value);
            Pass(partition.Partition, partition.EarliestOffset?.Value);
        }

        return _ends.Count == 0;
    }

    private async Task<IReadOnlyList<ConsumerGroupPartition>> DescribeAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await _cluster.DescribeGroupAsync(_group, cancellationToken)).Partitions;
        }
        catch (ClusterLogException error) when (error.IsTransient || error.Code == ErrorCode.UnknownGroup)
        {
            // The member has not joined yet, or it will be asked again.
            return [];
        }
    }

    /// <summary>Whether nothing is missing in a partition in which all is processed up to this offset.</summary>
    private bool Pass(TopicPartition partition, long? next)
    {
        if (next is { } reached && _ends.TryGetValue(partition, out var end) && reached >= end)
        {
            _ends.Remove(partition);
        }

        return !_ends.ContainsKey(partition);
    }
}
