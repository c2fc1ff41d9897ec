using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Amazon.SimpleNotificationService;
using Amazon.SimpleNotificationService.Model;
using Amazon.SQS;
using Amazon.SQS.Model;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace ClusterLog.Gateways.Tests.Contract;

/// <summary>Each protocol refuses an invalid message with its own error, and stores the others.</summary>
public sealed class SchemaValidationTests(SecureCluster secure) : IAsyncLifetime
{
    private const string Invalid = """{"amount":"text"}""";

    private ContractUser _user = null!;

    private string Queue => $"{_user.Name}-work";

    private string Other => $"{_user.Name}-other";

    public async ValueTask InitializeAsync() => _user = await ContractUser.CreateAsync(secure);

    public ValueTask DisposeAsync() => _user.DisposeAsync();

    [Theory]
    [MemberData(nameof(QueueContractTests.ProtocolsAndRedis), MemberType = typeof(QueueContractTests))]
    public async Task Send_AnInvalidMessageAmongOthers_FailsAloneAndNamesTheField(string protocol)
    {
        var driver = _user.Open(protocol);
        await driver.CreateAsync(Queue);
        await ValidateAsync(Queue);
        await driver.SendAsync(Queue, Valid(0));

        Task[] sends = [.. new[] { Valid(1), Invalid, Valid(2) }.Select(body => driver.SendAsync(Queue, body))];

        var error = await Assert.ThrowsAnyAsync<Exception>(() => sends[1]);
        await Task.WhenAll(sends[0], sends[2]);
        var reason = error switch
        {
            ClusterLogException { Code: ErrorCode.SchemaViolation } or InvalidMessageContentsException
                or HttpRequestException { StatusCode: HttpStatusCode.BadRequest } => error.Message,
            StackExchange.Redis.RedisServerException or Grpc.Core.RpcException => error.Message,
            PublishReturnException { ReplyCode: Constants.PreconditionFailed } returned => returned.ReplyText,
            _ => error.GetType().Name,
        };
        Assert.Contains("amount", reason, StringComparison.Ordinal);
        Assert.Equal([Valid(0), Valid(1), Valid(2)], (await ReadAsync(Queue)).Order());
    }

    [Fact]
    public async Task Publish_WithoutConfirmsToAHashedName_ReturnsTheInvalidMessageAndKeepsTheChannel()
    {
        var name = new QueueName($"{Queue}/eu west");
        await _user.Open("amqp").CreateAsync(name.Name);
        await ValidateAsync(name.ToStoredName(), subject: $"{name.Name}-value");
        await using var connection = await AmqpDriver.ConnectAsync(_user);
        await using var channel = await connection.CreateChannelAsync(cancellationToken: _user.Token);
        var returned = new ConcurrentQueue<(int, string)>();
        channel.BasicReturnAsync += (_, one) =>
        {
            returned.Enqueue((one.ReplyCode, Encoding.UTF8.GetString(one.Body.Span)));
            return Task.CompletedTask;
        };

        foreach (var body in new[] { Valid(1), Invalid, Valid(2) })
        {
            await channel.BasicPublishAsync(string.Empty, name.Name, Encoding.UTF8.GetBytes(body), _user.Token);
        }

        await GatewayCluster.UntilAsync(
            async () => !returned.IsEmpty && await channel.MessageCountAsync(name.Name, _user.Token) == 2);
        Assert.Equal([(Constants.PreconditionFailed, Invalid)], returned);
        Assert.Equal([Valid(1), Valid(2)], await ReadAsync(name.ToStoredName()));
    }

    [Fact]
    public async Task Publish_ThroughAnExchange_IsNackedOnlyIfNoQueueStoresIt()
    {
        var (driver, exchange) = (_user.Open("amqp"), $"{_user.Name}-events");
        await driver.CreateAsync(Queue);
        await driver.CreateAsync(Other);
        await driver.RouteAsync(exchange, Queue);
        await ValidateAsync(Queue);
        await using var connection = await AmqpDriver.ConnectAsync(_user);
        await using var channel = await connection.CreateChannelAsync(new(true, true), _user.Token);

        await Assert.ThrowsAsync<PublishException>(() => PublishAsync(Invalid));
        var returned = await Assert.ThrowsAsync<PublishReturnException>(() => PublishAsync(Invalid, mandatory: true));
        Assert.Contains("amount", returned.ReplyText, StringComparison.Ordinal);
        await driver.RouteAsync(exchange, Other);
        await PublishAsync(Invalid);
        await PublishAsync(Valid(1));

        Assert.Equal([Valid(1)], await ReadAsync(Queue));
        Assert.Equal([Invalid, Valid(1)], await ReadAsync(Other));

        Task PublishAsync(string body, bool mandatory = false) => channel
            .BasicPublishAsync(exchange, string.Empty, mandatory, Encoding.UTF8.GetBytes(body), _user.Token).AsTask();
    }

    [Fact]
    public async Task SendMessageBatch_WithIdsAsAttributes_FailsOnlyTheInvalidEntry()
    {
        await _user.Open("sqs").CreateAsync(Queue);
        var schema = await ValidateAsync(Queue, mode: "id");
        var config = SqsDriver.Configure<AmazonSQSConfig>(_user);
        using var sqs = new AmazonSQSClient(_user.Key.Id, _user.Key.Secret, config);
        var url = (await sqs.GetQueueUrlAsync(Queue, _user.Token)).QueueUrl;
        var named = new SendMessageBatchRequestEntry("b", Valid(2)) { MessageAttributes = [] };
        named.MessageAttributes[SchemaPayload.ValueHeader] =
            new() { DataType = "Number", StringValue = $"{schema.Id}" };

        var response = await sqs.SendMessageBatchAsync(url, [new("a", Valid(1)), named], _user.Token);

        var failed = Assert.Single(response.Failed);
        Assert.Equal(("a", "InvalidMessageContents", true), (failed.Id, failed.Code, failed.SenderFault));
        Assert.Equal([Valid(2)], await ReadAsync(Queue));
    }

    [Fact]
    public async Task PublishBatch_ToSns_FailsAnEntryOnlyIfNoQueueStoresIt()
    {
        var config = SqsDriver.Configure<AmazonSimpleNotificationServiceConfig>(_user);
        using var sns = new AmazonSimpleNotificationServiceClient(_user.Key.Id, _user.Key.Secret, config);
        var topic = (await sns.CreateTopicAsync(_user.Name, _user.Token)).TopicArn;
        await SubscribeAsync(Queue);
        await ValidateAsync(Queue);
        var request = new PublishBatchRequest
        {
            TopicArn = topic,
            PublishBatchRequestEntries =
                [new() { Id = "a", Message = Invalid }, new() { Id = "b", Message = Valid(1) }],
        };

        var failed = Assert.Single((await sns.PublishBatchAsync(request, _user.Token)).Failed);
        await SubscribeAsync(Other);
        await sns.PublishAsync(topic, Invalid, _user.Token);

        Assert.Equal(("a", "InvalidParameter"), (failed.Id, failed.Code));
        Assert.Contains("amount", failed.Message, StringComparison.Ordinal);
        Assert.Equal([Valid(1)], await ReadAsync(Queue));
        Assert.Equal([Invalid], await ReadAsync(Other));

        async Task SubscribeAsync(string queue)
        {
            await _user.Open("sqs").CreateAsync(queue);
            var subscription = new SubscribeRequest(topic, "sqs", $"arn:aws:sqs:us-east-1:000000000000:{queue}")
            {
                Attributes = new() { ["RawMessageDelivery"] = "true" },
            };
            await sns.SubscribeAsync(subscription, _user.Token);
        }
    }

    [Theory]
    [InlineData("native")]
    [InlineData("amqp")]
    [InlineData("sqs")]
    public async Task RedriveJob_AMessageFromBeforeValidation_IsDeadLetteredAndComesBack(string owner)
    {
        var driver = _user.Open(owner);
        await driver.CreateAsync(Other);
        await driver.CreateAsync(Queue, deadLetterQueue: Other);
        await secure.Cluster.SyncAsync();
        await driver.SendAsync(Queue, Invalid);
        await ValidateAsync(Queue);
        await ValidateAsync(Other);

        await driver.RejectAsync(await driver.ReceiveAsync(Queue, 1));
        var native = _user.Open("native");
        await GatewayCluster.UntilAsync(async () => await native.CountDeadLettersAsync(Queue, Other) == 1);
        await secure.Admin.PurgeTopicAsync(Queue, cancellationToken: _user.Token);
        await (owner == "sqs"
            ? driver.RedriveAsync(Queue, Other)
            : secure.Admin.Redrives.StartAsync(Queue, cancellationToken: _user.Token));

        Assert.Equal(Invalid, Assert.Single(await driver.ReceiveAsync(Queue, 1)).Body);
    }

    [Fact]
    public async Task Produce_MarkedAsACopy_IsValidated()
    {
        await _user.Open("native").CreateAsync(Queue);
        await ValidateAsync(Queue);
        var writer = await secure.CreateUserAsync($"writer{Guid.NewGuid():N}");
        await secure.Admin.Security.AddAclsAsync(
            [new($"User:{writer.User}", AclResourceType.Topic, Queue, AclOperation.Write)], _user.Token);
        await secure.Cluster.SyncAsync();
        var record = new ProducerRecord(Queue, Encoding.UTF8.GetBytes(Invalid));

        Assert.False(await TryProduceAsync(writer, record with { MessageId = "clusterlog.redrive.1" }));
        Assert.False(await TryProduceAsync(writer, LetterOf(Other)));
        Assert.False(await TryProduceAsync(_user.Credentials, LetterOf(Queue)));
        Assert.False(await TryProduceAsync(
            _user.Credentials, record with { MessageId = "clusterlog.redrive.changed.1" }));
        Assert.False(await TryProduceAsync(_user.Credentials, LetterOf(Other)));
        Assert.False(await TryProduceAsync(_user.Credentials, record with { MessageId = "clusterlog.redrive.1" }));

        ProducerRecord LetterOf(string topic) => record with
        {
            Headers = [RecordHeader.Text("clusterlog.failed.topic", topic), new("clusterlog.failed.offset", null)],
        };
    }

    private static string Valid(int amount) => $$"""{"amount":{{amount}}}""";

    private async Task<SubjectVersion> ValidateAsync(string topic, string? subject = null, string mode = "payload")
    {
        const string Schema = """{ "type": "object", "properties": { "amount": { "type": "integer" } } }""";
        var version = await secure.Admin.Schemas.RegisterAsync(
            subject ?? $"{topic}-value", new(SchemaFormat.Json, Schema), cancellationToken: _user.Token);
        var setting = new Dictionary<string, string> { [TopicSetting.SchemaValidation] = mode };
        await secure.Admin.AlterTopicAsync(topic, setting, _user.Token);
        await secure.Cluster.SyncAsync();
        return version;
    }

    private async Task<bool> TryProduceAsync(Client.Credentials sender, ProducerRecord record)
    {
        await using var client = secure.Cluster.Connect(sender);
        await using var producer = client.CreateProducer();
        try
        {
            await producer.ProduceAsync(record, _user.Token);
            return true;
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.SchemaViolation)
        {
            return false;
        }
    }

    private async Task<string[]> ReadAsync(string topic) => await secure.Cluster.Client
        .ConsumeAsync(new() { Topic = topic, From = StartPosition.Earliest, UntilEnd = true }, _user.Token)
        .Select(static record => Encoding.UTF8.GetString(record.Value!.Value.Span))
        .ToArrayAsync(_user.Token);
}
