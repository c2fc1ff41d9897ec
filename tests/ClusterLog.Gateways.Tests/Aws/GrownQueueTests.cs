using ClusterLog.Gateways.Tests.Aws.Clusters;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws;

public sealed class GrownQueueTests(AwsCluster cluster)
{
    [Fact]
    public async Task FifoQueue_AfterAGrowth_KeepsEachGroupsDeduplicationAndRisingNumbers()
    {
        var sqs = cluster.Sqs[0];
        var created = await sqs.CreateQueueAsync(
            request: new("grown.fifo") { Attributes = new() { ["FifoQueue"] = "true" } }, Token);
        var before = await SendAsync("first");

        await cluster.Native.Admin.GrowTopicAsync("grown.fifo", 4, cancellationToken: Token);
        await cluster.Brokers.SyncAsync();

        Assert.Equal(before, await SendAsync("first"));
        Assert.All(
            before.Zip(await SendAsync("second")),
            pair => Assert.True(string.CompareOrdinal(pair.First.Number, pair.Second.Number) < 0));

        Task<(string Id, string Number)[]> SendAsync(string text) =>
            Task.WhenAll(Enumerable.Range(0, 12).Select(async group =>
            {
                var sent = await sqs.SendMessageAsync(
                    new(created.QueueUrl, text) { MessageGroupId = $"{group}", MessageDeduplicationId = text + group },
                    Token);
                return (sent.MessageId, sent.SequenceNumber);
            }));
    }
}
