using System.Security.Cryptography;
using System.Text;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Storage.Encryption;

namespace ClusterLog.Broker.Tests.Cluster;

public sealed class EncryptionAtRestTests : IDisposable
{
    private const int Records = 20;

    private static readonly string[] Fields = ["key", "value", "header-name", "header-value", "id", "reason", "subject"];

    private readonly DirectoryInfo _keys = Directory.CreateTempSubdirectory("clusterlog-master-");

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public void Dispose() => _keys.Delete(recursive: true);

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Cluster_ConvertedAndRotatedByRollingRestarts_ServesEverythingAndStoresNoNewMarker()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled, FlushEagerly);
        await using var client = cluster.CreateClient();
        var compacted = new CreateTopicOptions { Partitions = 1, Config = new Dictionary<string, string> { ["cleanup.policy"] = "compact" } };
        await client.Admin.CreateTopicAsync("table", compacted, Cancelled);
        await WriteAsync(client, "plain");

        // The search finds every field while encryption is off.
        var found = new HashSet<string>();
        await RollAsync(cluster, directory => found.UnionWith(FieldsIn(directory, "plain")));
        Assert.Empty(Fields.Except(found));
        await WriteAsync(client, "converted");
        await RollAsync(cluster, directory => Assert.Empty(FieldsIn(directory, "converted")));
        await WriteAsync(client, "rotated");

        foreach (var marker in new[] { "plain", "converted", "rotated" })
        {
            var record = await client.GetAsync("table", Bytes(marker, "key"), Cancelled);
            Assert.Equal(Bytes(marker, "value"), record?.Value?.ToArray());
        }

        foreach (var id in cluster.Ids)
        {
            await cluster.StopBrokerAsync(id, abruptly: true);
            var directory = cluster.OptionsOf(id).DataDirectory;
            Assert.Empty(FieldsIn(directory, "converted").Concat(FieldsIn(directory, "rotated")));
            Assert.NotEmpty(Directory.GetFiles(directory, "*.log", SearchOption.AllDirectories));
            Assert.NotEmpty(Directory.GetFiles(directory, "*.ckp", SearchOption.AllDirectories));
            Assert.False(Directory.Exists(Path.Combine(directory, "damaged")));
        }
    }

    private static void FlushEagerly(BrokerOptions options)
    {
        TestCluster.UseFsync(options);
        (options.Storage.SegmentFlushBytes, options.Storage.CheckpointEntries) = (1, 10);
    }

    private async Task RollAsync(TestCluster cluster, Action<string> inspect)
    {
        foreach (var id in cluster.Ids)
        {
            var options = cluster.OptionsOf(id);
            await cluster.StopBrokerAsync(id);
            inspect(options.DataDirectory);
            options.Encryption.PreviousKeyFile = options.Encryption.KeyFile;
            options.Encryption.KeyFile = Path.Combine(_keys.FullName, Path.GetRandomFileName());
            await File.WriteAllBytesAsync(options.Encryption.KeyFile, MasterKeyFile.Encode(EncryptionKey.Generate()), Cancelled);
            await cluster.StartBrokerAsync(id, Cancelled);
            await cluster.WaitUntilReadyAsync(Cancelled);
        }
    }

    private static async Task WriteAsync(ClusterLogClient client, string marker)
    {
        await client.Admin.CreateTopicAsync(marker, 1, 3, Cancelled);
        await client.Admin.CreateSubscriptionAsync(marker, marker, new SubscriptionOptions(), Cancelled);

        // The schema's text is compressed, but lies in the same entry and checkpoint as its subject.
        var schema = new SchemaDefinition(SchemaFormat.Avro, "\"string\"");
        await client.Admin.Schemas.RegisterAsync($"{marker}-subject", schema, cancellationToken: Cancelled);
        await using var producer = client.CreateProducer();
        await using var worker = client.OpenWorker(marker);
        for (var i = 0; i < Records; i++)
        {
            var record = new ProducerRecord(marker, Bytes(marker, "value"))
            {
                Key = Bytes(marker, "key"),
                Headers = [new RecordHeader($"{marker}-header-name", Bytes(marker, "header-value"))],
            };
            await producer.ProduceAsync(record with { Topic = "table" }, Cancelled);
            await producer.ProduceAsync(record with { MessageId = $"{marker}-id{i}" }, Cancelled);
            var leased = await worker.ReceiveAsync(recordsMax: 1, cancellationToken: Cancelled);
            await worker.FailAsync(leased, $"{marker}-reason", TimeSpan.FromHours(1), Cancelled);
        }
    }

    // The key index would hold a digest of the key.
    private static string[] FieldsIn(string directory, string marker)
    {
        var found = new HashSet<string>();
        foreach (var bytes in Directory.GetFiles(directory, "*", SearchOption.AllDirectories).Select(File.ReadAllBytes))
        {
            found.UnionWith(Fields.Where(field => bytes.AsSpan().IndexOf(Bytes(marker, field)) >= 0
                || bytes.AsSpan().IndexOf(SHA256.HashData(Bytes(marker, field)).AsSpan(0, 8)) >= 0));
        }

        return [.. Fields.Where(found.Contains)];
    }

    private static byte[] Bytes(string marker, string field) => Encoding.UTF8.GetBytes($"{marker}-{field}");
}
