using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.Cluster;

public sealed class ReplacedTopicTests(DefaultBroker broker) : IClassFixture<DefaultBroker>
{
    [Fact]
    public async Task AskLeader_AboutADeletedTopicWhoseNameIsReused_FailsForGood()
    {
        var token = TestContext.Current.CancellationToken;
        await using var client = broker.Cluster.CreateClient();
        var deleted = await client.Admin.CreateTopicAsync("reused", cancellationToken: token);
        await client.Admin.DeleteTopicAsync("reused", token);
        await client.Admin.CreateTopicAsync("reused", cancellationToken: token);

        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => client.Access.AskLeaderAsync<DescribeLogRequest, DescribeLogResponse>(
                new("reused", 0), new(new LogAddress("reused", 0, deleted.Id)), token));

        Assert.Equal((ErrorCode.TopicIdMismatch, false), (error.Code, error.IsTransient));
    }
}
