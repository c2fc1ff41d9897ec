using Confluent.Kafka;

namespace ClusterLog.Kafka.Tests.Data;

/// <summary>Fills partition 0 of a topic with full batches of a Kafka producer.</summary>
internal static class KafkaTopics
{
    public const int BatchRecords = 20;

    /// <summary>The value of a record: about 1 KB, which compresses well.</summary>
    public static string ValueAt(long offset) => $"{offset}{new string('x', 1000)}";

    public static async Task<string> CreateAsync(KafkaCluster cluster, string codec, int batches)
    {
        var topic = await cluster.CreateTopicAsync();
        await FillAsync(cluster, topic, codec, batches);
        return topic;
    }

    public static async Task FillAsync(KafkaCluster cluster, string topic, string codec, int batches, int from = 0)
    {
        using var producer = cluster.Producer(
            $"compression.type={codec}", $"batch.num.messages={BatchRecords}", "linger.ms=80000");
        await Task.WhenAll(Enumerable.Range(from, batches * BatchRecords).Select(offset => producer.ProduceAsync(
            new TopicPartition(topic, 0), new() { Key = $"{offset}", Value = ValueAt(offset) }, Cancelled)));
    }
}
