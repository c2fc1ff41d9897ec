using System.Net;
using Amazon.Runtime;
using Amazon.SimpleNotificationService;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Contract;
using ClusterLog.Gateways.Tests.Push;
using ClusterLog.Protocol;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace ClusterLog.Gateways.Tests.Tenants;

[Trait("Category", "Sweep")]
public sealed class StoredBytesProtocolTests(SecureCluster secure) : TenantTest(secure)
{
    private const int BodyBytes = 50_000;

    private string Full => $"{Tenant}-q";

    private string Beside => $"{Neighbour}-q";

    [Fact]
    public async Task Send_AtTheLimit_FailsInEachProtocol_UntilWorkersDrainTheQueue()
    {
        var drivers = ContractUser.Protocols.Keys.ToDictionary(static name => name, User.Open);

        // SQS serves only its own queues, and the other protocols can use those too.
        await Task.WhenAll(drivers["sqs"].CreateAsync(Full), drivers["sqs"].CreateAsync(Beside));
        await SetLimitAsync(3 * BodyBytes * drivers.Count);
        foreach (var driver in drivers.Values)
        {
            await driver.SendAsync(Full, new('x', BodyBytes));
        }

        await UntilStoredAsync(bytes => bytes >= 3 * BodyBytes * drivers.Count);
        foreach (var driver in drivers.Values)
        {
            AssertIsProtocolsError(await Assert.ThrowsAnyAsync<Exception>(() => driver.SendAsync(Full, "refused")));
            await driver.SendAsync(Beside, "beside");
        }

        for (var left = drivers.Count; left > 0; left--)
        {
            var message = Assert.Single(await drivers["http"].ReceiveAsync(Full, 1));
            Assert.Equal(BodyBytes, message.Body.Length);
            Assert.True(await drivers["http"].TryAckAsync(message));
        }

        await UntilStoredAsync(static bytes => bytes < 3 * BodyBytes * 3);
        await Task.WhenAll(drivers.Values.Select(driver => driver.SendAsync(Full, "again")));
        await UntilReadyAsync(Full, drivers.Count);
        await UntilReadyAsync(Beside, drivers.Count);
    }

    [Fact]
    public async Task Usage_OfMessagesAcknowledgedBehindAnOlderOne_IsFreed()
    {
        const int Messages = 5;
        var (sqs, http) = (User.Open("sqs"), User.Open("http"));
        await sqs.CreateAsync(Full);
        await SetLimitAsync(3 * BodyBytes * Messages);
        for (var sent = 0; sent < Messages; sent++)
        {
            await sqs.SendAsync(Full, new('x', BodyBytes));
        }

        await UntilStoredAsync(static bytes => bytes >= 3 * BodyBytes * Messages);
        Assert.Single(await http.ReceiveAsync(Full, 1));
        for (var acknowledged = 1; acknowledged < Messages; acknowledged++)
        {
            Assert.True(await http.TryAckAsync(Assert.Single(await http.ReceiveAsync(Full, 1))));
        }

        await UntilStoredAsync(static bytes => bytes is > 0 and < 3 * BodyBytes * 3);
        await sqs.SendAsync(Full, "again");
    }

    [Fact]
    public async Task DeadLetters_AtTheLimit_AreStored_AndARedriveThatCopiesLosesNone()
    {
        var (native, letters) = (User.Open("native"), $"{Tenant}-letters");
        await native.CreateAsync(letters);
        await native.CreateAsync(Full, letters);
        await native.SendAsync(Full, "letter");
        await MakeFullAsync();

        await native.RejectAsync(await native.ReceiveAsync(Full, 1));
        await UntilReadyAsync(letters, 1);

        await AssertRefusedAsync(() => Admin.RedriveAsync(Full, new() { Copies = true }, Token));
        await SetLimitAsync(0);
        await Admin.RedriveAsync(Full, new() { Copies = true }, Token);
        Assert.Equal("letter", Assert.Single(await native.ReceiveAsync(Full, 1)).Body);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task AmqpPublish_WithoutConfirms_ClosesOnlyItsChannel(bool isTransactional)
    {
        await CreateQueuesAsync();
        await using var connection = await ConnectAsync();
        await using var full = await connection.CreateChannelAsync(cancellationToken: Token);
        await using var beside = await connection.CreateChannelAsync(cancellationToken: Token);
        await (isTransactional ? full.TxSelectAsync(Token) : Task.CompletedTask);

        await full.BasicPublishAsync("", Full, "refused"u8.ToArray(), Token);
        if (isTransactional)
        {
            await Assert.ThrowsAnyAsync<OperationInterruptedException>(() => full.TxCommitAsync(Token));
        }

        await GatewayCluster.UntilAsync(() => Task.FromResult(full.IsClosed));
        Assert.Equal(Constants.PreconditionFailed, full.CloseReason!.ReplyCode);
        AssertNamesTenant(full.CloseReason.ReplyText);
        await beside.BasicPublishAsync("", Beside, "beside"u8.ToArray(), Token);
        await UntilReadyAsync(Beside, 1);
    }

    [Fact]
    public async Task AmqpPublish_ToAnExchange_IsNackedUnlessTheFullQueueIsAnotherTenants()
    {
        await CreateQueuesAsync();
        var amqp = User.Open("amqp");
        await using var connection = await ConnectAsync();
        await using var channel = await connection.CreateChannelAsync(new(true, true), Token);
        await amqp.RouteAsync($"{Tenant}-x", Full);
        await amqp.RouteAsync($"{Tenant}-x", Beside);
        await amqp.RouteAsync($"{Neighbour}-x", Full);

        await Assert.ThrowsAnyAsync<PublishException>(() => PublishAsync(Tenant));
        await Assert.ThrowsAnyAsync<PublishException>(() => PublishAsync(Neighbour));
        await amqp.RouteAsync($"{Neighbour}-x", Beside);
        await PublishAsync(Neighbour);
        await UntilReadyAsync(Beside, 2);

        Task PublishAsync(string owner) => channel.BasicPublishAsync($"{owner}-x", "", "m"u8.ToArray(), Token).AsTask();
    }

    [Fact]
    public async Task SnsPublish_ToAFullQueue_FailsUnlessThatIsAnotherTenants()
    {
        await CreateQueuesAsync();
        var sqs = User.Open("sqs");
        using var sns = new AmazonSimpleNotificationServiceClient(
            User.Key.Id, User.Key.Secret, SqsDriver.Configure<AmazonSimpleNotificationServiceConfig>(User));
        await sqs.RouteAsync($"{Tenant}-x", Full);
        await sqs.RouteAsync($"{Tenant}-x", Beside);
        await sqs.RouteAsync($"{Neighbour}-x", Full);

        AssertIsProtocolsError(await Assert.ThrowsAnyAsync<AmazonServiceException>(() => PublishAsync(Tenant)));
        AssertIsProtocolsError(await Assert.ThrowsAnyAsync<AmazonServiceException>(() => PublishAsync(Neighbour)));
        await sqs.RouteAsync($"{Neighbour}-x", Beside);
        await PublishAsync(Neighbour);
        await UntilReadyAsync(Beside, 2);

        Task PublishAsync(string owner) =>
            sns.PublishAsync($"arn:aws:sns:us-east-1:000000000000:{owner}-x", "m", Token);
    }

    [Fact]
    public async Task Push_AtTheLimit_DeliversAndAcknowledges()
    {
        await using var endpoint = await PushEndpoint.StartAsync();
        var native = User.Open("native");
        await native.CreateAsync(Full);
        await native.SendAsync(Full, "204");
        await MakeFullAsync();
        await AssertRefusedAsync(() => native.SendAsync(Full, "200"));

        await Admin.Push.SetAsync(Full, new(endpoint.Url), cancellationToken: Token);

        Assert.Equal("204", (await endpoint.NextAsync()).Body);
        await GatewayCluster.UntilAsync(async () => await native.CountAsync(Full) is (0, 0));
        await Admin.Push.RemoveAsync(Full, Token);
    }

    [Fact]
    public async Task Reply_AtTheLimit_FailsTheAttemptAndTheRequestTimesOut()
    {
        await CreateQueuesAsync();
        await using var client = Cluster.Connect(User.Credentials);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var refusal = new TaskCompletionSource<ClusterLogException>();
        var responding = client.RespondAsync(
            Beside,
            static (request, _) => Task.FromResult(request.Record.Value!.Value),
            new() { ShouldRetry = Note },
            stop.Token);

        // On a busy machine, a request can expire before the responder takes it.
        while (!refusal.Task.IsCompleted)
        {
            var error = await Assert.ThrowsAsync<ClusterLogException>(() => RequestAsync(TimeSpan.FromSeconds(1)));
            Assert.Equal(ErrorCode.RequestTimedOut, error.Code);
        }

        AssertIsProtocolsError(await refusal.Task);
        await SetLimitAsync(0);
        Assert.Equal("ping"u8.ToArray(), (await RequestAsync(ContractUser.Patience)).Value!.Value.ToArray());
        await stop.CancelAsync();
        await responding;

        Task<ConsumedRecord> RequestAsync(TimeSpan timeout) => client.RequestAsync(
            Beside, "ping"u8.ToArray(), new RequestOptions { ReplyTopic = Full, Timeout = timeout }, Token);

        bool Note(Exception error)
        {
            if (error is ClusterLogException failure)
            {
                refusal.TrySetResult(failure);
            }

            return true;
        }
    }

    private void AssertIsProtocolsError(Exception error)
    {
        Assert.True(
            error is ClusterLogException { Code: ErrorCode.TenantLimitExceeded }
                or HttpRequestException { StatusCode: HttpStatusCode.Conflict }
                or AmazonServiceException { StatusCode: HttpStatusCode.Forbidden }
                or Grpc.Core.RpcException { StatusCode: Grpc.Core.StatusCode.FailedPrecondition }
                or PublishException { IsReturn: false },
            error.ToString());

        // A basic.nack has no text.
        if (error is not PublishException)
        {
            AssertNamesTenant(error.Message);
        }
    }

    private async Task CreateQueuesAsync()
    {
        var native = User.Open("native");
        await Task.WhenAll(native.CreateAsync(Full), native.CreateAsync(Beside));
        await MakeFullAsync();
    }

    private Task UntilReadyAsync(string queue, int count) =>
        GatewayCluster.UntilAsync(async () => (await Admin.Queues.CountAsync(queue, Token)).Ready == count);

    private Task<IConnection> ConnectAsync() => AmqpDriver.ConnectAsync(User);
}
