using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Admin;

/// <summary>Some partitions of a topic, in a request.</summary>
internal sealed record NamedPartitions(string Name, int[] Partitions)
{
    public static IEnumerable<(string Topic, int Partition)> Flatten(IEnumerable<NamedPartitions> topics) =>
        topics.SelectMany(static topic => topic.Partitions, static (topic, index) => (topic.Name, index)).Distinct();
}

/// <summary>The results for a topic's partitions, in a response.</summary>
internal sealed record PartitionResults(string Name, PartitionResults.Partition[] Partitions)
{
    public sealed record Partition(int Index, KafkaError Error, string? Message);
}

[Api(45, 0, 1, Flexible = 0)]
internal sealed record AlterPartitionReassignmentsRequest(
    int TimeoutMs, [Since(1, Default = true)] bool AllowCountChange, AlterPartitionReassignmentsRequest.Topic[] Topics)
{
    public sealed record Topic(string Name, Partition[] Partitions);

    public sealed record Partition(int Index, int[]? Replicas);
}

internal sealed record AlterPartitionReassignmentsResponse(
    int ThrottleMs, [Since(1)] bool AllowCountChange, KafkaError Error, string? Message, PartitionResults[] Topics);

[Api(46, 0, 0, Flexible = 0)]
internal sealed record ListPartitionReassignmentsRequest(int TimeoutMs, NamedPartitions[]? Topics);

internal sealed record ListPartitionReassignmentsResponse(
    int ThrottleMs, KafkaError Error, string? Message, ListPartitionReassignmentsResponse.Topic[] Topics)
{
    public sealed record Topic(string Name, Partition[] Partitions);

    public sealed record Partition(int Index, int[] Replicas, int[] Adding, int[] Removing);
}

internal enum ElectionType : sbyte
{
    Preferred,
    Unclean,
}

[Api(43, 0, 2, Flexible = 2)]
internal sealed record ElectLeadersRequest([Since(1)] ElectionType Type, NamedPartitions[]? Topics, int TimeoutMs);

internal sealed record ElectLeadersResponse(int ThrottleMs, [Since(1)] KafkaError Error, PartitionResults[] Topics);
