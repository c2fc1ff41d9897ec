using System.Text;
using ClusterLog.Client;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>One broker with topic "t", and a client that outlives the topic or the whole cluster.</summary>
internal sealed class ReplaceableTopic(TestCluster cluster) : IAsyncDisposable
{
    public TestCluster Cluster => cluster;

    public ClusterLogClient Survivor { get; } = cluster.CreateClient();

    /// <summary>The id of the current topic.</summary>
    public Guid Id { get; private set; }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static async Task<ReplaceableTopic> StartAsync(int partitions = 1, string cleanup = "delete")
    {
        var topic = new ReplaceableTopic(await TestCluster.StartAsync(1, Cancel));
        await topic.CreateAsync(partitions, cleanup);
        return topic;
    }

    public static ProducerRecord Record(string text) => new("t", Encoding.UTF8.GetBytes(text)) { Key = Encoding.UTF8.GetBytes(text) };

    public static string TextOf(ConsumedRecord record) => Encoding.UTF8.GetString(record.Value!.Value.Span);

    /// <summary>Deletes the topic, or wipes the cluster, and creates the topic again through another client.</summary>
    public async Task ReplaceAsync(bool rebuild, int partitions = 1, string cleanup = "delete")
    {
        if (rebuild)
        {
            await RestartAsync(static directory => Directory.Delete(directory, recursive: true));
        }
        else
        {
            await using var client = cluster.CreateClient();
            await client.Admin.DeleteTopicAsync("t", Cancel);
        }

        await CreateAsync(partitions, cleanup);
    }

    public async Task RestartAsync(Action<string> changeDirectory)
    {
        await cluster.StopBrokerAsync(1, abruptly: true);
        changeDirectory(cluster.OptionsOf(1).DataDirectory);
        await cluster.StartBrokerAsync(1, Cancel);
        await cluster.WaitUntilReadyAsync(Cancel);
    }

    public async Task WriteAsync(params string[] texts)
    {
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer();
        await Task.WhenAll(texts.Select(text => producer.ProduceAsync(Record(text), Cancel)));
    }

    public async Task<string[]> ReadAsync() =>
        await Survivor.ConsumeAsync(new ConsumeOptions { Topic = "t", UntilEnd = true }, Cancel).Select(TextOf).ToArrayAsync(Cancel);

    public async ValueTask DisposeAsync()
    {
        await Survivor.DisposeAsync();
        await cluster.DisposeAsync();
    }

    private async Task CreateAsync(int partitions, string cleanup)
    {
        await cluster.WaitUntilLevelAsync(FeatureLevel.Safeguards, Cancel);
        await using var client = cluster.CreateClient();
        var options = new CreateTopicOptions { Partitions = partitions, Config = new Dictionary<string, string> { ["cleanup"] = cleanup } };
        Id = (await client.Admin.CreateTopicAsync("t", options, Cancel)).Id;
    }
}
