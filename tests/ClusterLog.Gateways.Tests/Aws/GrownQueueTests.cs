using ClusterLog.Client;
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

        var refusal = await Assert.ThrowsAsync<ClusterLogException>(
            () => cluster.Native.Admin.GrowTopicAsync("grown.fifo", 4, cancellationToken: Token));
        Assert.Contains("DeduplicationScope", refusal.Message);
        await cluster.Native.Admin.ForceGrowTopicAsync("grown.fifo", 4, cancellationToken: Token);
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

    [Fact]
    public async Task FifoQueue_WithAMessageInFlightFromBeforeAGrowth_HoldsBackOnlyItsGroup()
    {
        var sqs = cluster.Sqs[0];
        var attributes = new Dictionary<string, string>
        {
            ["FifoQueue"] = "true",
            ["VisibilityTimeout"] = "3600",
            ["DeduplicationScope"] = "messageGroup",
        };
        var url = (await sqs.CreateQueueAsync(request: new("held.fifo") { Attributes = attributes }, Token)).QueueUrl;
        string[] held = ["a", "b", "c", "d"];
        await SendAsync(held, "1");
        Assert.Equal(["a1", "b1", "c1", "d1"], await DrainAsync());

        await cluster.Native.Admin.GrowTopicAsync("held.fifo", 4, cancellationToken: Token);
        await cluster.Brokers.SyncAsync();
        await SendAsync([.. held, "e", "f", "g", "h"], "2");

        Assert.Equal(["e2", "f2", "g2", "h2"], await DrainAsync());

        Task SendAsync(string[] groups, string number) => Task.WhenAll(groups.Select(group => sqs.SendMessageAsync(
            new(url, group + number) { MessageGroupId = group, MessageDeduplicationId = group + number }, Token)));

        async Task<IEnumerable<string>> DrainAsync()
        {
            List<string> bodies = [];
            while ((await sqs.ReceiveMessageAsync(url, Token)).Messages is [var message])
            {
                bodies.Add(message.Body);
            }

            return bodies.Order();
        }
    }
}
