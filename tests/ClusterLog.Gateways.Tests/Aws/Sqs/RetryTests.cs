using Amazon.SQS;
using Amazon.SQS.Model;
using ClusterLog.Aws.Sqs;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Contract;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;
using Microsoft.Extensions.DependencyInjection;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws.Sqs;

/// <summary>Requests to a FIFO queue that are repeated at another broker.</summary>
public sealed class RetryTests(SecureCluster secure)
{
    [Fact]
    public async Task Receive_RepeatedAtAnotherBroker_ReturnsTheSameMessageOnlyToItsUser()
    {
        await using var owner = await ContractUser.CreateAsync(secure);
        await using var other = await CreateGuestAsync(owner, AclOperation.Read);
        using AmazonSQSClient first = Connect(owner, 1), second = Connect(owner, 2), guest = Connect(other, 2);
        var url = await CreateQueueAsync(secure.Cluster, first, owner.Name);
        await SendAsync(first, url);
        var original = Assert.Single(await ReceiveAsync(first, url, waitSeconds: 20));

        Assert.Empty(await ReceiveAsync(guest, url));
        var repeated = Assert.Single(await ReceiveAsync(second, url));

        Assert.Equivalent(original, repeated);
        await second.DeleteMessageAsync(url, repeated.ReceiptHandle, Token);
        Assert.Empty(await ReceiveAsync(first, url));
    }

    [Fact]
    public async Task Send_RepeatedByAUserWhoMayNotRead_ReturnsTheOriginalId()
    {
        await using var owner = await ContractUser.CreateAsync(secure);
        await using var sender = await CreateGuestAsync(owner, AclOperation.Write);
        using AmazonSQSClient own = Connect(owner, 1), first = Connect(sender, 1), second = Connect(sender, 2);
        var url = await CreateQueueAsync(secure.Cluster, own, owner.Name);

        var id = await SendAsync(first, url);

        Assert.Equal(id, await SendAsync(first, url));
        Assert.Equal(id, await SendAsync(second, url));
        Assert.Equal(id, Assert.Single(await ReceiveAsync(own, url, waitSeconds: 20)).MessageId);
    }

    [Fact]
    public async Task Requests_WhileAPeerIsSilentAndThenTheirBrokerStops_KeepTheirResults()
    {
        await using var cluster = await GatewayCluster.StartAsync(3);
        using var first = new AmazonSQSClient("test", "test", Config<AmazonSQSConfig>(cluster.AwsUrl(1)));
        using var second = new AmazonSQSClient("test", "test", Config<AmazonSQSConfig>(cluster.AwsUrl(2)));
        var url = await CreateQueueAsync(cluster, first, "stopped");
        var id = await SendAsync(first, url);
        using var thaw = new ManualResetEventSlim();
        cluster.Services[2].GetRequiredService<ILocalBroker>().Peers
            .Serve<object, bool>(ReceiveAttempts.Subject, _ => thaw.Wait(ContractUser.Patience, Token));
        var original = Assert.Single(await ReceiveAsync(first, url, waitSeconds: 20));
        thaw.Set();

        await cluster.Brokers[0].StopAsync(Token);

        Assert.Equivalent(original, Assert.Single(await ReceiveAsync(second, url)));
        Assert.Equal(id, await SendAsync(second, url));
    }

    private static AmazonSQSClient Connect(ContractUser user, int broker)
    {
        var config = SqsDriver.Configure<AmazonSQSConfig>(user);
        config.ServiceURL = user.Cluster.AwsUrl(broker);
        return new(user.Key.Id, user.Key.Secret, config);
    }

    private static async Task<string> CreateQueueAsync(GatewayCluster cluster, AmazonSQSClient sqs, string name)
    {
        await cluster.Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.Failover, Token);
        var request = new CreateQueueRequest($"{name}.fifo")
        {
            Attributes = new() { ["FifoQueue"] = "true", ["VisibilityTimeout"] = "3600" },
        };
        var created = await sqs.CreateQueueAsync(request, Token);
        await cluster.SyncAsync();
        return created.QueueUrl;
    }

    private static async Task<string> SendAsync(AmazonSQSClient sqs, string url)
    {
        var request = new SendMessageRequest(url, new string('x', 1 << 20))
        {
            MessageGroupId = "group",
            MessageDeduplicationId = "once",
        };
        return (await sqs.SendMessageAsync(request, Token)).MessageId;
    }

    private static async Task<List<Message>> ReceiveAsync(AmazonSQSClient sqs, string url, int waitSeconds = 0)
    {
        var request = new ReceiveMessageRequest(url)
        {
            ReceiveRequestAttemptId = "attempt",
            WaitTimeSeconds = waitSeconds,
            MessageSystemAttributeNames = ["ApproximateReceiveCount", "MessageGroupId", "SenderId", "SentTimestamp"],
        };
        return (await sqs.ReceiveMessageAsync(request, Token)).Messages ?? [];
    }

    private async Task<ContractUser> CreateGuestAsync(ContractUser owner, AclOperation right)
    {
        var guest = await ContractUser.CreateAsync(secure);
        var topics = new AclEntry($"User:{guest.Name}", AclResourceType.Topic, owner.Name, right) { IsPrefix = true };
        var subscriptions = new AclEntry(topics.Principal, AclResourceType.Subscription, owner.Name, AclOperation.Read);
        await secure.Admin.Security.AddAclsAsync([topics, subscriptions with { IsPrefix = true }], Token);
        return guest;
    }
}
