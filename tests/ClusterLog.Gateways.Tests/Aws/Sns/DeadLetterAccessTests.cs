using Amazon.SimpleNotificationService;
using Amazon.SQS;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws.Sns;

/// <summary>Without logins routes grant nothing, so a publisher needs Write on each queue that gets a copy.</summary>
[Trait("Category", "Sweep")]
public sealed class DeadLetterAccessTests
{
    private const string Anyone = "User:" + SecurityNames.Anonymous;

    [Fact]
    public async Task Publish_WithoutWriteOnADeadLetterQueue_IsNeverRefusedAfterStoringACopy()
    {
        await using var cluster = await GatewayCluster.StartAsync(
            1, static options => options.Authorization.Mode = AuthorizationMode.Enforce);
        using var sqs = new AmazonSQSClient("test", "test", Config<AmazonSQSConfig>(cluster.AwsUrl()));
        using var sns = new AmazonSimpleNotificationServiceClient(
            "test", "test", Config<AmazonSimpleNotificationServiceConfig>(cluster.AwsUrl()));
        await AddAclAsync(cluster, new(Anyone, AclResourceType.Topic, "*", AclOperation.All));
        await AddAclAsync(cluster, new(Anyone, AclResourceType.Subscription, "*", AclOperation.All));
        string[] names = ["open", "limited", "letters"];
        var urls = await Task.WhenAll(names.Select(async name => (await sqs.CreateQueueAsync(name, Token)).QueueUrl));
        var topic = (await sns.CreateTopicAsync("sales", Token)).TopicArn;
        Dictionary<string, string> redrive =
            new() { ["RedrivePolicy"] = $$"""{"deadLetterTargetArn":"{{ArnOf("letters")}}"}""" };
        await sns.SubscribeAsync(topic, "sqs", ArnOf("open"), Token);
        await sns.SubscribeAsync(new(topic, "sqs", ArnOf("limited")) { Attributes = redrive }, Token);
        await sqs.SetQueueAttributesAsync(urls[1], new() { ["MaximumMessageSize"] = "1024" }, Token);
        Dictionary<string, string> limit =
            new() { [SubscriptionSetting.DepthRecords] = "1", [SubscriptionSetting.Overflow] = "reject" };
        await cluster.Client.Admin.AlterSubscriptionAsync("limited", limit, Token);
        await AddAclAsync(cluster, new(Anyone, AclResourceType.Topic, "letters", AclOperation.Write) { IsDeny = true });

        Assert.Equal("AuthorizationError", await CodeAsync(sns.PublishAsync(topic, new string('x', 2_000), Token)));
        await sns.PublishAsync(topic, "fills the queue", Token);
        await sns.PublishAsync(topic, "finds it full", Token);

        Assert.Equal("AccessDenied", await CodeAsync(sqs.SetQueueAttributesAsync(urls[0], redrive, Token)));
        var depths = await Task.WhenAll(names.Select(name => cluster.Client.Admin.Queues.CountAsync(name, Token)));
        Assert.Equal([2, 1, 0], depths.Select(static depth => depth.Ready));
    }

    private static Task AddAclAsync(GatewayCluster cluster, AclEntry acl) => cluster.CommitAsync(
        new AlterSecurityCommand(SecurityChange.NewId(), new(SecurityAction.AddAcls) { Acls = [acl] }));
}
