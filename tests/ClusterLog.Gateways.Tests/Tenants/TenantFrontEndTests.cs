using Amazon.Runtime;
using Amazon.SimpleNotificationService;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Contract;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;
using RabbitMQ.Client.Exceptions;
using CreateTopicRequest = Amazon.SimpleNotificationService.Model.CreateTopicRequest;

namespace ClusterLog.Gateways.Tests.Tenants;

public sealed class TenantFrontEndTests(SecureCluster secure)
{
    private readonly string _name = $"t{Guid.NewGuid():N}"[..12];

    public static TheoryData<string> Protocols => [.. ContractUser.Protocols.Keys];

    private static CancellationToken Token => GatewayCluster.Cancellation;

    [Theory]
    [MemberData(nameof(Protocols))]
    [Trait("Category", "Sweep")]
    public async Task Administrator_WithoutAcls_WorksUpToEachLimitWhileTheNeighbourContinues(string protocol)
    {
        await using var user = await CreateAsync(_name, new() { Partitions = 1 });
        await using var neighbour = await CreateAsync(_name + "n", new());
        var (driver, other, queue) = (user.Open(protocol), neighbour.Open(protocol), $"{_name}.q");
        await driver.CreateAsync(queue);
        await secure.Cluster.SyncAsync();
        await driver.RouteAsync($"{_name}.x", queue);
        Assert.True(driver.IsAccessDenied(await FailAsync(driver.CreateAsync($"{_name}n.q"))));

        AssertLimit("1 of its 1 partitions", await FailAsync(driver.CreateAsync($"{_name}.q2")));
        var used = (await UsageAsync()).Definitions;
        await secure.Admin.Tenants.UpdateAsync(_name, new() { Definitions = used }, Token);
        AssertLimit($"{used} of its {used} definitions", await FailAsync(driver.RouteAsync($"{_name}.x2", queue)));

        await other.CreateAsync($"{_name}n.q");
        await secure.Cluster.SyncAsync();
        await other.SendAsync($"{_name}n.q", "next door");
        await driver.SendAsync(queue, "at the limit");
        var message = Assert.Single(await driver.ReceiveAsync(queue, 1));
        Assert.True(message.Body == "at the limit" && await driver.TryAckAsync(message));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Amqp_VirtualHostOfTheTenant_HoldsAnyNameAndKeepsNothingOfARefusedQueue()
    {
        await using var user = await CreateAsync(_name, new() { Partitions = 2 });
        await using var connection = await ConnectAsync(user, _name);
        await using var channel = await connection.CreateChannelAsync(cancellationToken: Token);
        await channel.QueueDeclareAsync("any name/at all", true, false, false, cancellationToken: Token);
        await channel.QueueBindAsync("any name/at all", "amq.topic", "#", cancellationToken: Token);

        // Its dead-letter buffer fits, and the queue itself does not.
        Dictionary<string, object?> arguments = new() { ["x-dead-letter-exchange"] = "amq.topic" };
        var declare = channel.QueueDeclareAsync("orders", true, false, false, arguments, cancellationToken: Token);

        AssertLimit("partitions", await FailAsync(declare));
        Assert.Equal(1, (await UsageAsync()).Partitions);
    }

    [Theory]
    [Trait("Category", "Sweep")]
    [InlineData("amq.gen-", ".", "")]
    [InlineData("amq.rabbitmq.reply-to", "-", "-prod")]
    public async Task Amqp_GeneratedQueueOutsideTheTenant_IsNamedWithAVirtualHostThatWorks(
        string queue, string separator, string suffix)
    {
        await using var user = await CreateAsync(_name, new(), _name + separator);

        var error = await FailAsync(UseAsync("/"));

        Assert.Matches(
            $"subscription '{queue}[^']+'. Use your tenant's vhost, such as '{_name}{suffix}'", error.Message);
        await UseAsync(_name + suffix);

        async Task UseAsync(string virtualHost)
        {
            await using var connection = await ConnectAsync(user, virtualHost);
            await using var channel = await connection.CreateChannelAsync(cancellationToken: Token);
            var consumer = new AsyncEventingBasicConsumer(channel);
            await (queue == "amq.gen-"
                ? (Task)channel.QueueDeclareAsync(cancellationToken: Token)
                : channel.BasicConsumeAsync(queue, autoAck: true, consumer, Token));
        }
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Sns_WithRightsOnTheTopicPrefixAlone_IsDeniedByItsAclName()
    {
        await using var user = await CreateAsync(_name, new());
        await secure.Admin.Tenants.UpdateAsync(_name, new() { Administrators = [] }, Token);
        await AllowAsync($"{_name}.");
        var (driver, topic, queue) = (user.Open("sqs"), $"{_name}.news", $"{_name}.q");
        await driver.CreateAsync(queue);
        await secure.Cluster.SyncAsync();

        var error = await FailAsync(driver.RouteAsync(topic, queue));

        Assert.Contains($"on topic 'sns.{topic}'", error.Message, StringComparison.Ordinal);
        await AllowAsync($"sns.{_name}.");
        await driver.RouteAsync(topic, queue);

        async Task AllowAsync(string prefix)
        {
            var acl = new AclEntry($"User:{user.Name}", AclResourceType.Topic, prefix, AclOperation.All)
            {
                IsPrefix = true,
            };
            await secure.Admin.Security.AddAclsAsync(
                [acl, acl with { ResourceType = AclResourceType.Subscription }], Token);
            await secure.Cluster.SyncAsync();
        }
    }

    [Fact]
    public async Task Aws_Names_HaveDotsOnlyInsideATenant()
    {
        await using var user = await CreateAsync(_name, new(), prefix: $"{_name}-");
        var driver = user.Open("sqs");
        await driver.CreateAsync($"{_name}-orders");
        await secure.Cluster.SyncAsync();
        await driver.RouteAsync($"{_name}-events", $"{_name}-orders");

        Assert.True(driver.IsAccessDenied(await FailAsync(driver.CreateAsync($"{_name}.orders"))));
        await secure.Admin.Security.AddAclsAsync(
            [new($"User:{user.Name}", AclResourceType.Topic, $"{_name}.orders", AclOperation.All)], Token);
        await secure.Cluster.SyncAsync();
        var error = await FailAsync(driver.CreateAsync($"{_name}.orders"));
        Assert.Equal("InvalidParameterValue", Assert.IsAssignableFrom<AmazonServiceException>(error).ErrorCode);
        var outside = await FailAsync(secure.Admin.Routes.CreateAsync(new SnsTopicDefinition($"{_name}.x"), Token));
        Assert.Equal(ErrorCode.InvalidArgument, Assert.IsType<ClusterLogException>(outside).Code);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Sns_TopicWithDotsInsideATenant_IsCreatedUsedAndDeleted()
    {
        await using var user = await CreateAsync(_name, new());
        var (sqs, name, queue) = (user.Open("sqs"), $"{_name}.orders.eu", $"{_name}.q");
        using var sns = new AmazonSimpleNotificationServiceClient(
            user.Key.Id, user.Key.Secret, SqsDriver.Configure<AmazonSimpleNotificationServiceConfig>(user));
        await sqs.CreateAsync(queue);
        await secure.Cluster.SyncAsync();

        var arn = (await sns.CreateTopicAsync(name, Token)).TopicArn;
        await sqs.RouteAsync(name, queue);
        await sns.PublishAsync(arn, "dotted", Token);

        Assert.Contains("dotted", Assert.Single(await sqs.ReceiveAsync(queue, 1)).Body, StringComparison.Ordinal);
        await sns.DeleteTopicAsync(arn, Token);
        var fifo = await sns.CreateTopicAsync(
            new CreateTopicRequest($"{name}.fifo") { Attributes = new() { ["FifoTopic"] = "true" } }, Token);
        Assert.Equal(fifo.TopicArn, Assert.Single((await sns.ListTopicsAsync(Token)).Topics).TopicArn);
    }

    [Fact]
    public async Task Native_Administrator_SeesAndReachesOnlyItsOwnTenant()
    {
        await using var user = await CreateAsync(_name, new() { Definitions = 5 });
        await using var neighbour = await CreateAsync(_name + "n", new());
        await using var client = secure.Cluster.Connect(user.Credentials);
        var (admin, topic) = (client.Admin, $"{_name}.t");
        var acl = new AclEntry("User:someone", AclResourceType.Topic, topic, AclOperation.Read);
        await admin.CreateTopicAsync(topic, cancellationToken: Token);
        await admin.Security.AddAclsAsync([acl], Token);
        await secure.Admin.Security.SetQuotaAsync(user.Name, new(ProduceBytesPerSecond: 1 << 20), Token);
        await secure.Admin.Security.SetQuotaAsync(neighbour.Name, new(ProduceBytesPerSecond: 1 << 20), Token);
        await secure.Cluster.SyncAsync();

        // The user, its key, the topic and the ACL leave room for a subscription, but not for its dead-letter topic.
        var tooMany = admin.CreateSubscriptionAsync($"{_name}.s", topic, cancellationToken: Token);
        AssertLimit("4 of its 5 definitions, and this needs 2 more", await FailAsync(tooMany));
        await secure.Cluster.SyncAsync();

        var (tenant, usage) = Assert.Single(await admin.Tenants.ListAsync(Token));
        Assert.Equal((_name, 1, 4), (tenant.Name, usage.Partitions, usage.Definitions));
        Assert.Equal([acl], await admin.Security.ListAclsAsync(Token));
        Assert.Equal(user.Name, Assert.Single(await admin.Security.ListUsersAsync(Token)).Name);
        Assert.Equal(user.Key.Id, Assert.Single(await admin.Security.ListAccessKeysAsync(Token)).Id);
        Assert.Equal(user.Name, Assert.Single(await admin.Security.ListQuotasAsync(Token)).Key);
        Assert.Equal(ErrorCode.UnknownTenant, await CodeAsync(admin.Tenants.DescribeAsync(_name + "n", Token)));
        Dictionary<string, string> elsewhere = new() { [SubscriptionSetting.DeadLetterTopic] = $"{_name}n.t" };
        Task[] denied =
        [
            admin.Tenants.UpdateAsync(_name, new() { Definitions = 0 }, Token),
            admin.Tenants.CreateAsync(_name + "x", cancellationToken: Token),
            admin.Tenants.DeleteAsync(_name, Token),
            admin.CreateSubscriptionAsync($"{_name}.s", topic, new() { Settings = elsewhere }, Token),
            admin.CreateSubscriptionAsync($"{_name}.s", "#", cancellationToken: Token),
            admin.Security.SetPasswordAsync(neighbour.Name, password: null, Token),
        ];
        Assert.All(await Task.WhenAll(denied.Select(CodeAsync)), code => Assert.Equal(ErrorCode.AccessDenied, code));
    }

    private static Task<Exception> FailAsync(Task call) => Assert.ThrowsAnyAsync<Exception>(() => call);

    private static async Task<ErrorCode> CodeAsync(Task call) =>
        (await Assert.ThrowsAsync<ClusterLogException>(() => call)).Code;

    /// <summary>Checks our message, and that the error is one that the protocol's clients do not retry.</summary>
    private void AssertLimit(string use, Exception error)
    {
        Assert.Contains(_name, error.Message, StringComparison.Ordinal);
        Assert.Contains(use, error.Message, StringComparison.Ordinal);
        Assert.True(
            error is ClusterLogException { Code: ErrorCode.TenantLimitExceeded, IsTransient: false }
                or OperationInterruptedException { ShutdownReason.ReplyCode: Constants.PreconditionFailed }
                or AmazonServiceException { ErrorCode: "OverLimit" }
                or Grpc.Core.RpcException { StatusCode: Grpc.Core.StatusCode.FailedPrecondition }
                or HttpRequestException { StatusCode: System.Net.HttpStatusCode.Conflict },
            error.ToString());
    }

    private Task<IConnection> ConnectAsync(ContractUser user, string virtualHost) => new ConnectionFactory
    {
        HostName = GatewayCluster.Host,
        Port = secure.Cluster.AmqpPort(),
        VirtualHost = virtualHost,
        UserName = user.Name,
        Password = user.Credentials.Password!,
        AutomaticRecoveryEnabled = false,
        Ssl = new(GatewayCluster.Host, enabled: true) { CertificateValidationCallback = user.IsTrusted },
    }.CreateConnectionAsync(Token);

    private async Task<TenantUsage> UsageAsync()
    {
        await secure.Cluster.SyncAsync();
        return (await secure.Admin.Tenants.DescribeAsync(_name, Token)).Usage;
    }

    /// <summary>Creates a tenant, and its administrator with a password and an access key.</summary>
    private async Task<ContractUser> CreateAsync(string name, TenantUpdate settings, string? prefix = null)
    {
        var user = $"{prefix ?? name + "."}admin";
        await secure.Cluster.Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.Tenants, Token);
        await secure.Cluster.SyncAsync();
        settings = settings with { Administrators = [$"User:{user}"] };
        await secure.Admin.Tenants.CreateAsync(name, settings, prefix, Token);
        await secure.Admin.Security.CreateUserAsync(user, "password", cancellationToken: Token);
        var key = await secure.Admin.Security.CreateAccessKeyAsync(user, Token);
        await secure.Cluster.SyncAsync();
        return new(secure.Cluster, new() { User = user, Password = "password" }, key);
    }
}
