using System.Buffers.Binary;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Data;
using Confluent.Kafka;

namespace ClusterLog.Kafka.Tests.Data;

/// <summary>Fills partition 0 of a topic with full batches of a Kafka producer, and fetches them.</summary>
internal static class KafkaTopics
{
    public const int BatchRecords = 20;
    public const string Java = "apache-kafka-java";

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

    /// <summary>The first partition's batches, as a client of this name receives them.</summary>
    public static async Task<List<ReadOnlyMemory<byte>>> FetchAsync(
        KafkaCluster cluster, FetchRequest request, short version = 12, string software = Java)
    {
        using var client = cluster.Connect();
        await client.AskAsync<ApiVersionsResponse>(new ApiVersionsRequest(software, "1"));
        var response = await client.AskAsync<FetchResponse>(request, version);
        return Split(response.Topics[0].Partitions[0].Records.Encoded);
    }

    public static List<ReadOnlyMemory<byte>> Split(ReadOnlyMemory<byte> records)
    {
        List<ReadOnlyMemory<byte>> batches = [];
        for (var rest = records; !rest.IsEmpty; rest = rest[batches[^1].Length..])
        {
            batches.Add(rest[..(12 + BinaryPrimitives.ReadInt32BigEndian(rest.Span[8..]))]);
        }

        return batches;
    }
}
