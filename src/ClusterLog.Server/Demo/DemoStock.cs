using System.Text;
using System.Text.Json;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Server.Demo;

/// <summary>A small compacted topic of Avro records, whose subject has two versions.</summary>
internal static class DemoStock
{
    public const string Topic = "demo.stock";

    private const string Subject = Topic + TopicSubjects.ValueSuffix;
    private const string FirstFields = """{"name":"item","type":"string"},{"name":"quantity","type":"int"}""";
    private const string AddedField = """{"name":"warehouse","type":"string","default":"Hamburg"}""";

    public static async Task CreateAsync(ClusterLogClient client, CancellationToken cancellationToken)
    {
        var schemas = client.Admin.Schemas;
        foreach (var fields in (string[])[FirstFields, $"{FirstFields},{AddedField}"])
        {
            var text = $$"""{"type":"record","name":"Stock","namespace":"demo","fields":[{{fields}}]}""";
            await schemas.RegisterAsync(Subject, new(SchemaFormat.Avro, text), cancellationToken: cancellationToken);
        }

        var payloads = DemoOrder.Items.Select(static item =>
            JsonSerializer.SerializeToUtf8Bytes(new { item, quantity = 7 * item.Length, warehouse = "Leeds" }));
        var values = await schemas.EncodeAsync(
            [.. payloads.Select(static json => new JsonPayload(json) { Subject = Subject })], cancellationToken);
        var config = new Dictionary<string, string> { [TopicSetting.Cleanup] = "compact" };
        await client.Admin.CreateTopicAsync(Topic, new() { Partitions = 1, Config = config }, cancellationToken);
        await using var producer = client.CreateProducer();
        foreach (var (item, value) in DemoOrder.Items.Zip(values))
        {
            await producer.ProduceAsync(
                new(Topic, value.Data) { Key = Encoding.UTF8.GetBytes(item) }, cancellationToken);
        }
    }
}
