using Amazon.SimpleNotificationService;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;
using RabbitMQ.Client;

namespace ClusterLog.Gateways.Tests.Contract;

public sealed class RouteTopicAccessTests(SecureCluster secure)
{
    [Fact]
    public async Task DelayedMessage_NeedsWriteOnlyOnItsFirstExchange_AndIsValidatedWhenDue()
    {
        await using var owner = await ContractUser.CreateAsync(secure);
        await using var publisher = await ContractUser.CreateAsync(secure);
        var (queue, later, token) = (owner.Name, $"{owner.Name}-later", owner.Token);
        var native = owner.Open("native");
        await native.CreateAsync(queue);
        await secure.Admin.Schemas.RegisterAsync(
            $"{queue}-value", new(SchemaFormat.Json, """{"type":"object"}"""), cancellationToken: token);
        Dictionary<string, string> validation = new() { [TopicSetting.SchemaValidation] = "payload" };
        await secure.Admin.AlterTopicAsync(queue, validation, token);
        await using var owners = await AmqpDriver.ConnectAsync(owner);
        await using var declaring = await owners.CreateChannelAsync(cancellationToken: token);
        Dictionary<string, object?> type = new() { ["x-delayed-type"] = "fanout" };
        await declaring.ExchangeDeclareAsync(later, "x-delayed-message", arguments: type, cancellationToken: token);
        await secure.Admin.Routes.CreateAsync(new ExchangeDefinition(publisher.Name, "fanout"), token);
        await secure.Admin.Routes.CreateAsync(
            new BindingDefinition(publisher.Name, later) { ToExchange = true }, token);
        await secure.Admin.Routes.CreateAsync(new BindingDefinition(later, queue), token);
        await using var connection = await AmqpDriver.ConnectAsync(publisher);
        await using var channel = await connection.CreateChannelAsync(new(true, true), token);
        var delay = new BasicProperties { Headers = new Dictionary<string, object?> { ["x-delay"] = 1 } };

        await channel.BasicPublishAsync(publisher.Name, "", true, delay, "invalid"u8.ToArray(), token);
        await channel.BasicPublishAsync(publisher.Name, "", true, delay, "{}"u8.ToArray(), token);

        Assert.Equal("{}", Assert.Single(await native.ReceiveAsync(queue, 2)).Body);
        var direct = await Assert.ThrowsAnyAsync<Exception>(() => native.SendAsync($"{later}._delayed-c1a7f04e", "{}"));
        Assert.True(native.IsAccessDenied(direct), $"{direct}");
    }

    [Theory]
    [InlineData("._delayed")]
    [InlineData("._published")]
    public async Task UsersQueue_WithASimilarName_IsAnOrdinaryQueue(string suffix)
    {
        await using var user = await ContractUser.CreateAsync(secure);
        var (native, queue) = (user.Open("native"), user.Name + suffix);
        await native.CreateAsync(queue);

        await native.SendAsync(queue, "kept");

        Assert.Equal("kept", Assert.Single(await native.ReceiveAsync(queue, 1)).Body);
    }

    [Fact]
    public async Task FifoTopic_DeduplicatesForAPublisherWhoMayOnlyWrite()
    {
        await using var user = await ContractUser.CreateAsync(secure);
        var config = SqsDriver.Configure<AmazonSimpleNotificationServiceConfig>(user);
        using var sns = new AmazonSimpleNotificationServiceClient(user.Key.Id, user.Key.Secret, config);
        var name = $"other-{user.Name}.fifo";
        var arn = $"arn:aws:sns:us-east-1:000000000000:{name}";
        var attributes = new Dictionary<string, string> { ["FifoTopic"] = "true" };
        await secure.Admin.Routes.CreateAsync(new SnsTopicDefinition(name) { Attributes = attributes }, user.Token);
        await secure.Admin.Security.AddAclsAsync(
            [new($"User:{user.Name}", AclResourceType.Topic, $"sns.{name}", AclOperation.Write)], user.Token);
        await secure.Cluster.SyncAsync();

        Assert.Equal(await PublishAsync(), await PublishAsync());

        async Task<string> PublishAsync() => (await sns.PublishAsync(
            new(arn, "x") { MessageGroupId = "g", MessageDeduplicationId = "d" },
            user.Token)).MessageId;
    }
}
