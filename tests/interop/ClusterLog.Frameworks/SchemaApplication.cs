using System.Net;
using Avro;
using Avro.Generic;
using Confluent.Kafka;
using Confluent.Kafka.SyncOverAsync;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;

namespace ClusterLog.Frameworks;

/// <summary>Confluent's serializers. The consumers have a registry client of their own, with an empty cache.</summary>
public static class SchemaApplication
{
    private const string Item = """{"name":"item","type":"string"}""";

    public static async Task RunAsync(string bootstrap, string url)
    {
        using var writers = new CachedSchemaRegistryClient(new SchemaRegistryConfig { Url = url });
        using var readers = new CachedSchemaRegistryClient(new SchemaRegistryConfig { Url = url });
        var avro = new AvroSerializer<GenericRecord>(writers);
        GenericRecord[] written =
        [
            NewRecord(Item, "Grüße"),
            NewRecord(Item + """,{"name":"note","type":["null","string"],"default":null}""", "tea", ("note", "hot")),
        ];
        var deserializer = new AvroDeserializer<GenericRecord>(readers);
        var records = await ExchangeAsync(bootstrap, "avro", avro, deserializer, written);
        Expect.Equal("Grüße tea hot", $"{records[0]["item"]} {records[1]["item"]} {records[1]["note"]}", "The records");
        Expect.Equal("1 2", string.Join(' ', await readers.GetSubjectVersionsAsync("avro-value")), "The versions");
        Expect.Equal(HttpStatusCode.Conflict, await FindRefusalAsync(avro), "The status for a field without a default");

        Order[] order = [new() { Item = "Grüße", Quantity = 3 }];
        var json = new JsonSerializer<Order>(writers);
        var orders = await ExchangeAsync(bootstrap, "json", json, new JsonDeserializer<Order>(readers), order);
        Expect.Equal(("Grüße", 3), (orders[0].Item, orders[0].Quantity), "The order");
        Expect.Equal(SchemaType.Json, (await readers.GetLatestSchemaAsync("json-value")).SchemaType, "The format");
    }

    private static GenericRecord NewRecord(string fields, string item, params (string Name, object Value)[] others)
    {
        var schema = Avro.Schema.Parse($$"""{"type":"record","name":"Order","fields":[{{fields}}]}""");
        var record = new GenericRecord((RecordSchema)schema);
        record.Add("item", item);
        Array.ForEach(others, field => record.Add(field.Name, field.Value));
        return record;
    }

    private static async Task<HttpStatusCode?> FindRefusalAsync(AvroSerializer<GenericRecord> serializer)
    {
        try
        {
            var record = NewRecord(Item + """,{"name":"price","type":"int"}""", "tea", ("price", 4));
            await serializer.SerializeAsync(record, new(MessageComponentType.Value, "avro"));
            return null;
        }
        catch (SchemaRegistryException error)
        {
            return error.Status;
        }
    }

    private static async Task<T[]> ExchangeAsync<T>(
        string bootstrap, string topic, IAsyncSerializer<T> serializer, IAsyncDeserializer<T> deserializer, T[] values)
    {
        using var producer = new ProducerBuilder<Null, T>(new ProducerConfig { BootstrapServers = bootstrap })
            .SetValueSerializer(serializer)
            .Build();
        foreach (var value in values)
        {
            await producer.ProduceAsync(new TopicPartition(topic, 0), new() { Value = value });
        }

        var config = new ConsumerConfig { BootstrapServers = bootstrap, GroupId = topic };
        using var consumer = new ConsumerBuilder<Null, T>(config)
            .SetValueDeserializer(deserializer.AsSyncOverAsync())
            .Build();
        consumer.Assign(new TopicPartitionOffset(topic, 0, Offset.Beginning));
        using var patience = new CancellationTokenSource(Expect.Patience);
        return Array.ConvertAll(values, _ => consumer.Consume(patience.Token).Message.Value);
    }

    private sealed class Order
    {
        public string Item { get; set; } = "";

        public int Quantity { get; set; }
    }
}
