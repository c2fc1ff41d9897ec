using Avro;
using Avro.Generic;
using ClusterLog.Client;
using ClusterLog.Client.Confluent;
using ClusterLog.Protocol;
using Confluent.Kafka;
using Confluent.Kafka.SyncOverAsync;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;

namespace ClusterLog.Frameworks;

/// <summary>Confluent's serializers in the native client, on a topic that validates payloads.</summary>
public static class NativeSchemaApplication
{
    private const string Topic = "native";
    private const string Order = """{"type":"record","name":"Order","fields":[{"name":"item","type":"string"}]}""";

    public static async Task RunAsync(string bootstrap, string kafka, string url)
    {
        using var registry = new CachedSchemaRegistryClient(new SchemaRegistryConfig { Url = url });
        await using var client = new ClusterLogClient(new ClusterLogClientOptions { Bootstrap = [bootstrap] });
        await CreateTopicAsync(client);
        await using var producer = client.CreateProducer();
        foreach (var place in new[] { SchemaIdSerializerStrategy.Prefix, SchemaIdSerializerStrategy.Header })
        {
            var order = new GenericRecord((RecordSchema)Avro.Schema.Parse(Order));
            order.Add("item", $"{place}");
            var config = new AvroSerializerConfig { SchemaIdStrategy = place };
            var serializer = new AvroSerializer<GenericRecord>(registry, config);
            await producer.As(Client.Serializers.Text, serializer).ProduceAsync(Topic, "key", order);
        }

        var deserializer = new AvroDeserializer<GenericRecord>(registry);
        var items = await client.ConsumeAsync(new ConsumeOptions { Topic = Topic, UntilEnd = true })
            .As(Client.Serializers.Text, deserializer)
            .Select(static record => record.Value!["item"])
            .ToListAsync();
        Expect.Equal("Prefix Header", string.Join(' ', items), "The native consumer's records");
        Expect.Equal("Prefix Header", ReadWithKafka(kafka, deserializer), "The Kafka consumer's records");
    }

    private static async Task CreateTopicAsync(ClusterLogClient client)
    {
        var settings = new Dictionary<string, string> { [TopicSetting.SchemaValidation] = "payload" };
        await client.Admin.CreateTopicAsync(Topic, new CreateTopicOptions { Partitions = 1, Config = settings });
    }

    private static string ReadWithKafka(string bootstrap, AvroDeserializer<GenericRecord> deserializer)
    {
        var config = new ConsumerConfig { BootstrapServers = bootstrap, GroupId = Topic };
        using var consumer = new ConsumerBuilder<string, GenericRecord>(config)
            .SetValueDeserializer(deserializer.AsSyncOverAsync())
            .Build();
        consumer.Assign(new TopicPartitionOffset(Topic, 0, global::Confluent.Kafka.Offset.Beginning));
        using var patience = new CancellationTokenSource(Expect.Patience);
        return $"{Next()} {Next()}";

        object Next() => consumer.Consume(patience.Token).Message.Value["item"];
    }
}
