using ClusterLog.Client;

namespace ClusterLog.Cli.Output;

/// <summary>The output of `topic trim` and `topic purge`.</summary>
internal sealed record TopicTrimmedJson(string Name, IReadOnlyList<TrimmedPartitionJson> Partitions)
{
    /// <summary>Converts the client's result.</summary>
    public static TopicTrimmedJson From(string name, IEnumerable<PartitionOffset> starts) =>
        new(name, [.. starts.Select(static start => new TrimmedPartitionJson(start.Partition.Partition, start.Offset!.Value.Value))]);
}

/// <summary>Where a partition starts after a trim.</summary>
internal sealed record TrimmedPartitionJson(int Partition, long EarliestOffset);
