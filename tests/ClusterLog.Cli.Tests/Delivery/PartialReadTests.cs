using System.Text;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client.Testing;

namespace ClusterLog.Cli.Tests.Delivery;

[Trait("Category", "Sweep")]
public sealed class PartialReadTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Consume_WithAPartitionDown_PrintsTheOthersAndThenFails()
    {
        await using var cluster = await TestCluster.StartAsync(new() { Brokers = 3 }, Token);
        await using var client = cluster.CreateClient();
        var topic = await client.Admin.CreateTopicAsync("t", new() { Partitions = 3, Replicas = 1 }, Token);
        await using var producer = client.CreateProducer();
        foreach (var number in topic.Partitions.Select(static partition => partition.Partition))
        {
            await producer.ProduceAsync(new("t", Encoding.UTF8.GetBytes($"{number}")) { Partition = number }, Token);
        }

        var down = topic.Partitions[0].Replicas[0];
        await cluster.StopBrokerAsync(down.Value);

        var (output, _) = await ClusterCli.RunAsync(cluster, "consume t --timeout 20s", ExitCode.Failed, Token);

        var available = topic.Partitions.Where(partition => partition.Replicas[0] != down);
        Assert.Equal(
            available.Select(static partition => $"{partition.Partition}"),
            output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order());
    }
}
