namespace ClusterLog.Broker.Foundation.Options;

/// <summary>What a new topic gets where its creator says nothing, and how many there may be. The cluster's.</summary>
internal sealed class TopicOptions
{
    [Setting("Default partition count of a new topic.")]
    public int PartitionsDefault { get; set; } = 1;

    [Setting("Default replica count of a new topic.", Min = "1", Max = "7")]
    public int ReplicasDefault { get; set; } = 3;

    [Setting("Maximum number of topics. Further creates fail with TooManyTopics.", Min = "1", Max = "1,000,000")]
    public int TopicsMax { get; set; } = 10_000;

    [Setting("Maximum partitions per topic. More fail with InvalidPartitionCount.", Min = "1", Max = "100,000")]
    public int PartitionsPerTopicMax { get; set; } = 1_000;

    /// <summary>The default leaves room for internal topics beside 50,000 partitions.</summary>
    [Setting("Maximum partition replicas on one broker. Creates and manual moves beyond it fail with TooManyTopics.",
        Min = "1", Max = "10,000,000")]
    public int ReplicasPerBrokerMax { get; set; } = 51_000;

    [Setting("Default timeout for creating a topic.", Min = "100 ms", Max = "10 min")]
    public TimeSpan CreateTimeout { get; set; } = TimeSpan.FromSeconds(30);

    [Setting("Whether Kafka's CreatePartitions to a multiple of the count grows any topic in key order.")]
    public bool OrderedGrowth { get; set; }

    [Setting("When a topic grows, how long an earlier partition must get no moved keys before its new partitions open. "
        + "Keep it above the linger of Kafka producers.",
        Min = "100 ms", Max = "1 min")]
    public TimeSpan GrowthQuietTime { get; set; } = TimeSpan.FromMilliseconds(750);
}
