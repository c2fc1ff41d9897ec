using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Links.KafkaSources;

/// <summary>One Metadata response.</summary>
internal sealed class ClusterMetadata(MetadataResponse response, bool hasEpochs)
{
    public string ClusterId => response.ClusterId ?? "";

    public HashSet<int> Brokers { get; } = [.. response.Brokers.Select(static broker => broker.Id)];

    /// <summary>By name, including those with an error.</summary>
    public Dictionary<string, MetadataResponse.Topic> Topics { get; } = response.Topics
        .Where(static topic => topic.Name is not null)
        .DistinctBy(static topic => topic.Name)
        .ToDictionary(static topic => topic.Name!);

    /// <summary>Whether a topic has no error, and lists each of its partitions once.</summary>
    public static bool IsComplete(MetadataResponse.Topic topic) =>
        topic is { Error: KafkaError.None, Partitions.Length: > 0 }
        && topic.Partitions.Select(static one => one.Index).Order()
            .SequenceEqual(Enumerable.Range(0, topic.Partitions.Length));

    /// <summary>The leaders of a topic's partitions, in their order; null if the topic is not complete.</summary>
    public SourceLeader[]? LeadersOf(string name) => Topics.GetValueOrDefault(name) is { } topic && IsComplete(topic)
        ? [.. topic.Partitions.OrderBy(static one => one.Index).Select(LeaderOf)]
        : null;

    private SourceLeader LeaderOf(MetadataResponse.Partition partition) =>
        new(Brokers.Contains(partition.Leader) ? partition.Leader : -1, hasEpochs ? partition.LeaderEpoch : -1);
}

/// <summary>A partition's leader at the source. Each number is -1 if it is unknown.</summary>
internal readonly record struct SourceLeader(int Broker, int Epoch);
