using System.Net;
using Amazon.SimpleNotificationService;
using Amazon.SQS;
using ClusterLog.Aws.Wire;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using Microsoft.AspNetCore.Http;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws.Wire;

public sealed class SecurityTests
{
    [Fact]
    public async Task AccessKey_ActsAsItsUser_UntilItIsDeleted()
    {
        await using var cluster = await GatewayCluster.StartAsync(1, static options => options.Tls.ClientMode = TlsMode.Optional, isSecure: true);
        var (security, url) = (cluster.Client.Admin.Security, cluster.AwsUrl().Replace("https", "http"));
        await security.CreateUserAsync("ann", null, cancellationToken: Token);
        await security.AddAclsAsync(
            [
                new("User:ann", AclResourceType.Topic, "own", AclOperation.All),
                new("User:ann", AclResourceType.Subscription, "own", AclOperation.All),
                new("User:ann", AclResourceType.Topic, "sns.own", AclOperation.All),
            ],
            Token);
        var (key, adminKey) = (await security.CreateAccessKeyAsync("ann", Token), await security.CreateAccessKeyAsync("admin", Token));
        var config = Config<AmazonSQSConfig>(url);
        using AmazonSQSClient ann = new(key.Id, key.Secret, config), admin = new(adminKey.Id, adminKey.Secret, config), wrong = new(key.Id, "wrong", config);
        using var sns = new AmazonSimpleNotificationServiceClient(key.Id, key.Secret, Config<AmazonSimpleNotificationServiceConfig>(url));
        var (own, other) = ((await ann.CreateQueueAsync("own", Token)).QueueUrl, (await admin.CreateQueueAsync("other", Token)).QueueUrl);
        var topic = (await sns.CreateTopicAsync("own", Token)).TopicArn;

        // This cluster has encryption at rest.
        await ann.SetQueueAttributesAsync(own, new() { ["SqsManagedSseEnabled"] = "true" }, Token);
        await sns.SetTopicAttributesAsync(topic, "KmsMasterKeyId", "alias/aws/sns", Token);
        await sns.SubscribeAsync(topic, "sqs", ArnOf(own), Token);
        await sns.PublishAsync(topic, "hello", Token);

        var received = await ann.ReceiveMessageAsync(new Amazon.SQS.Model.ReceiveMessageRequest(own) { WaitTimeSeconds = 20, MessageSystemAttributeNames = ["SenderId"] }, Token);
        Assert.Equal("ann", received.Messages[0].Attributes["SenderId"]);
        Assert.Equal([own], (await ann.ListQueuesAsync("", Token)).QueueUrls);
        Task[] denied = [ann.SendMessageAsync(other, "x", Token), ann.ReceiveMessageAsync(other, Token), ann.ListQueueTagsAsync(new() { QueueUrl = other }, Token), ann.GetQueueUrlAsync("absent", Token)];
        Assert.All(await Task.WhenAll(denied.Select(CodeAsync)), static code => Assert.Equal("AccessDenied", code));
        denied = [sns.SubscribeAsync(topic, "sqs", ArnOf(other), Token), sns.SubscribeAsync(topic, "http", url, Token), sns.PublishAsync(topic + "2", "x", Token)];
        Assert.All(await Task.WhenAll(denied.Select(CodeAsync)), static code => Assert.Equal("AuthorizationError", code));

        // The queue takes only another topic's messages, so this copy goes to a dead-letter queue. Ann may write
        // neither.
        using var adminSns = new AmazonSimpleNotificationServiceClient(
            adminKey.Id, adminKey.Secret, Config<AmazonSimpleNotificationServiceConfig>(url));
        var guarded = (await admin.CreateQueueAsync("guarded", Token)).QueueUrl;
        await adminSns.SubscribeQueueAsync((await adminSns.CreateTopicAsync("friend", Token)).TopicArn, admin, guarded);
        Dictionary<string, string> redrive =
            new() { ["RedrivePolicy"] = $$"""{"deadLetterTargetArn":"{{ArnOf(other)}}"}""" };
        await adminSns.SubscribeAsync(new(topic, "sqs", ArnOf(guarded)) { Attributes = redrive }, Token);
        await sns.PublishAsync(topic, "routed", Token);
        var letter = await admin.ReceiveMessageAsync(
            new Amazon.SQS.Model.ReceiveMessageRequest(other)
                { WaitTimeSeconds = 20, MessageSystemAttributeNames = ["SenderId"] },
            Token);
        Assert.Equal("ann", Assert.Single(letter.Messages).Attributes["SenderId"]);
        await RefusesAPublishThatNoRouteCarriesAsync(cluster, sns);
        Assert.Equal("AccessDenied", await CodeAsync(ann.SendMessageAsync(other, "x", Token)));
        Assert.Equal(2, (await cluster.Client.Admin.DescribeTopicAsync("own", Token)).Partitions.Sum(static one =>
            one.LatestOffset?.Value));

        using var http = new HttpClient();
        Assert.Equal(HttpStatusCode.Forbidden, (await http.GetAsync(url + "/?Action=ListQueues", Token)).StatusCode);
        Assert.Equal("SignatureDoesNotMatch", await CodeAsync(wrong.ListQueuesAsync("", Token)));
        await security.DeleteAccessKeyAsync(key.Id, Token);
        Assert.Equal("InvalidClientTokenId", await CodeAsync(ann.ListQueuesAsync("", Token)));
    }

    [Theory]
    [InlineData("host;x-amz-target", 16, "RequestExpired")]
    [InlineData("host;x-amz-target", -16, "RequestExpired")]
    [InlineData("host", 0, "IncompleteSignature")]
    public void StringToSign_StaleOrWithoutTheAction_Throws(string signedHeaders, int minutes, string type)
    {
        var request = new DefaultHttpContext().Request;
        request.Headers.Authorization = $"AWS4-HMAC-SHA256 Credential=k/19700101/r/sqs/aws4_request, SignedHeaders={signedHeaders}, Signature=0";
        (request.Headers["X-Amz-Date"], request.Headers["X-Amz-Target"]) = ("19700101T000000Z", "AmazonSQS.ListQueues");

        Assert.Equal(type, Assert.Throws<AwsException>(() => SignatureV4.Parse(request)!.StringToSign(request, [], DateTimeOffset.UnixEpoch.AddMinutes(minutes))).Type);
    }

    private static async Task RefusesAPublishThatNoRouteCarriesAsync(
        GatewayCluster cluster, AmazonSimpleNotificationServiceClient sns)
    {
        var admin = cluster.Client.Admin;
        await admin.Security.AddAclsAsync([new("User:ann", AclResourceType.Topic, "sns.old", AclOperation.All)], Token);
        var topic = (await sns.CreateTopicAsync("old", Token)).TopicArn;

        // As version 0.2.0 left it after its writer was deleted.
        var route = SnsSubscriptionDefinition.ToQueue("old", "other");
        var put = CatalogChange.Put(route.ToEntry() with { Writer = "deleted" });
        await cluster.CommitAsync(new AlterCatalogCommand(1, [put]));

        Assert.Equal("AuthorizationError", await CodeAsync(sns.PublishAsync(topic, "x", Token)));
        var marked = Assert.Single(await admin.Routes.ListAsync(Token), static one => one.NeedsRepair);
        await admin.Routes.CreateAsync(marked, Token);
        await sns.PublishAsync(topic, "x", Token);
        Assert.Equal(1, (await admin.Queues.CountAsync("other", Token)).Ready);
    }
}
