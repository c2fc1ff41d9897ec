using System.Buffers.Binary;
using System.Text;
using ClusterLog.Client;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Kafka.Tests.Validation;

/// <summary>A topic that validates values against a JSON Schema whose field "n" must be an integer.</summary>
internal sealed record ValidatedTopic(KafkaCluster Cluster, string Name, SubjectVersion Schema)
{
    public static async Task<ValidatedTopic> CreateAsync(KafkaCluster cluster, string mode, int partitions = 1)
    {
        var name = await cluster.CreateTopicAsync(partitions);
        var topic = new ValidatedTopic(cluster, name, await RegisterAsync(cluster, $"{name}-value"));
        await topic.ConfigureAsync("schema.validation", mode);
        return topic;
    }

    /// <summary>Each call gives a new id.</summary>
    public static Task<SubjectVersion> RegisterAsync(KafkaCluster cluster, string subject, string title = "Order")
    {
        var text = $$"""
            {
              "title": "{{title}}", "description": "{{NewName()}}",
              "type": "object", "properties": { "n": { "type": "integer" } }
            }
            """;
        return cluster.Native.Admin.Schemas.RegisterAsync(
            subject, new(SchemaFormat.Json, text), cancellationToken: Cancelled);
    }

    public static byte[] Frame(int id, string json)
    {
        byte[] value = [0, 0, 0, 0, 0, .. Encoding.UTF8.GetBytes(json)];
        BinaryPrimitives.WriteInt32BigEndian(value.AsSpan(1), id);
        return value;
    }

    public static string Json(int number) => $$"""{"n":{{number}}}""";

    public byte[] Valid(int number) => Frame(Schema.Id, Json(number));

    public byte[] Mistyped() => Frame(Schema.Id, """{"n":"text"}""");

    public async Task ConfigureAsync(string setting, string value)
    {
        var change = new Dictionary<string, string> { [setting] = value };
        await Cluster.Native.Admin.AlterTopicAsync(Name, change, Cancelled);
        await Cluster.SettleAsync();
    }

    /// <summary>Enqueues all before it waits. Returns each record's error, or null.</summary>
    public async Task<ClusterLogException?[]> ProduceAsync(
        IEnumerable<ProducerRecord> records, ProducerOptions? options = null)
    {
        await using var producer = Cluster.Native.CreateProducer(options ?? new());
        List<Task<ClusterLogException?>> reports = [];
        foreach (var record in records)
        {
            var report = new TaskCompletionSource<ClusterLogException?>();
            await producer.EnqueueAsync(record, one => report.SetResult(one.Error), Cancelled);
            reports.Add(report.Task);
        }

        await producer.FlushAsync(Cancelled);
        return await Task.WhenAll(reports);
    }

    /// <summary>The stored values of a partition, without their prefix.</summary>
    public async Task<string[]> ReadAsync(int partition = 0) =>
    [
        .. from record in await Cluster.ReadNativeAsync(Name)
           where record.Partition.Partition == partition
           select Encoding.UTF8.GetString(record.Value.GetValueOrDefault().Span[5..]),
    ];
}
