using ClusterLog.Protocol;

namespace ClusterLog.Client.Testing.Tests;

/// <summary>Requests that name no topic for their replies, with real brokers.</summary>
public sealed class InboxTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Request_OfManyClientsWithNothingMadeForReplies_IsAnswered_AndLeavesOneBoundedTopic(int brokers)
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Brokers = brokers, Topics = ["echo"] }, Cancelled);
        await using var client = cluster.CreateClient();
        await RequestAtOnceAsync(cluster, client);

        Assert.Equal(["echo", "replies", "service.dead"], (await client.Admin.ListTopicsAsync(Cancelled)).Select(static one => one.Name));
        Assert.Equal(("memory", "10m", "256MiB"), await DescribeInboxAsync(client));
    }

    [Fact]
    public async Task Request_InboxWasMadeByHand_LeavesItsSettings()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["echo", "replies"] }, Cancelled);
        await using var client = cluster.CreateClient();
        await RequestAtOnceAsync(cluster, client);

        Assert.Equal(("disk", "-1", "-1"), await DescribeInboxAsync(client));
    }

    private static async Task RequestAtOnceAsync(TestCluster cluster, ClusterLogClient responder)
    {
        await responder.Admin.CreateSubscriptionAsync("service", "echo", cancellationToken: Cancelled);
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        var responding = responder.RespondAsync(
            "service", static (request, _) => Task.FromResult(request.Record.Value!.Value), cancellationToken: stopping.Token);
        await Task.WhenAll(Enumerable.Range(0, 8).Select(async number =>
        {
            await using var sender = cluster.CreateClient();
            byte[] value = [(byte)number];
            var reply = await sender.RequestAsync("echo", value, TimeSpan.FromMinutes(1), Cancelled);
            Assert.Equal(value, reply.Value!.Value.ToArray());
        }));
        await stopping.CancelAsync();
        await responding;
    }

    private static async Task<(string Durability, string Time, string Bytes)> DescribeInboxAsync(ClusterLogClient client)
    {
        var config = (await client.Admin.DescribeTopicAsync("replies", Cancelled)).Config.ToDictionary();
        return (config[TopicSetting.Durability], config[TopicSetting.RetentionTime], config[TopicSetting.RetentionBytes]);
    }
}
