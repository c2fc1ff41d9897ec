using System.Net;
using System.Security.Cryptography;
using Amazon.SQS;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Quotas;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Contract;
using ClusterLog.Protocol.Routing;
using RabbitMQ.Client;

namespace ClusterLog.Gateways.Tests.Quotas;

public sealed class RateQuotaTests(SecureCluster secure)
{
    /// <summary>At one byte per second, no test runs long enough to pay for it.</summary>
    private static readonly string Body = Convert.ToHexString(RandomNumberGenerator.GetBytes(2000));

    [Theory]
    [InlineData("http")]
    [InlineData("amqp")]
    [InlineData("sqs")]
    [InlineData("redis")]
    public async Task Bytes_ThroughAGateway_AreChargedToTheUser(string protocol)
    {
        await using var user = await ContractUser.CreateAsync(secure);
        var driver = user.Open(protocol);
        await driver.CreateAsync(user.Name);
        await user.SetQuotaAsync(new(ProduceBytesPerSecond: 1, FetchBytesPerSecond: 1));

        await driver.SendAsync(user.Name, Body);
        Assert.Contains(UsageOf(user), static usage => usage.Produced.DebtMs > 0);
        var message = Assert.Single(await driver.ReceiveAsync(user.Name, 1));
        Assert.Contains(UsageOf(user), static usage => usage.Fetched.DebtMs > 0);
        Assert.True(await driver.TryAckAsync(message));
    }

    [Theory]
    [InlineData("http")]
    [InlineData("sqs")]
    public async Task Send_OverTheRequestRate_IsRejected(string protocol)
    {
        await using var user = await ContractUser.CreateAsync(secure);
        var driver = await OpenInDebtAsync(user, protocol, TimeSpan.FromHours(1));

        var error = await Record.ExceptionAsync(() => driver.SendAsync(user.Name, "second"));
        Assert.True(
            error is HttpRequestException { StatusCode: HttpStatusCode.TooManyRequests }
                or AmazonSQSException { ErrorCode: "RequestThrottled" },
            $"Expected throttling, found {error}");
    }

    [Fact]
    public async Task AmqpPublish_OverTheRequestRate_IsConfirmedOnceTheDebtIsPaid()
    {
        await using var user = await ContractUser.CreateAsync(secure);
        var driver = await OpenInDebtAsync(user, "amqp", TimeSpan.FromMilliseconds(500));

        await driver.SendAsync(user.Name, "second");
        Assert.Contains(UsageOf(user), static usage => usage.Requests.DebtMs < 50);
    }

    [Fact]
    public async Task Copies_ToAQueueThatThePublisherMayNotWrite_AreChargedToThePublisher()
    {
        await using var user = await ContractUser.CreateAsync(secure);
        var queue = $"other-{user.Name}";
        await secure.Admin.Queues.CreateAsync(queue, cancellationToken: user.Token);
        await secure.Admin.Routes.CreateAsync(new ExchangeDefinition(user.Name, "fanout"), user.Token);
        await secure.Admin.Routes.CreateAsync(new BindingDefinition(user.Name, queue), user.Token);
        await user.SetQuotaAsync(new(ProduceBytesPerSecond: 1, Connections: 1));
        await using var amqp = await user.ConnectAmqpAsync();
        await using var channel = await amqp.CreateChannelAsync(new(true, true), user.Token);

        await channel.BasicPublishAsync(user.Name, "", mandatory: true, Convert.FromHexString(Body), user.Token);
        Assert.Contains(UsageOf(user), static usage => usage.Produced.DebtMs > 0);
    }

    [Fact]
    public async Task ExemptRequests_UnderARequestQuota_PauseReadingBeyondTheirAllowance()
    {
        await using var user = await ContractUser.CreateAsync(secure);
        await user.SetQuotaAsync(new(RequestsPerSecond: 1));
        var request = new AccessCheck(QuotaUser.ServicesOf(secure.Cluster, 1), user.Name, IPAddress.Loopback, "Settle");
        var quota = request.Caller.Quota;

        Assert.True(quota.TryConnect(request) && quota.TryAdmit(request, QuotaClass.Essential, 8 << 20));
        Assert.Equal(TimeSpan.Zero, quota.ReadPause);
        Assert.True(quota.TryAdmit(request, QuotaClass.Essential, 8L << 30));
        Assert.Equal(TimeSpan.FromSeconds(2), quota.ReadPause);
        quota.Disconnect();
    }

    private static List<UserUsage> UsageOf(ContractUser user) => [.. Enumerable.Range(1, 3).Select(user.UsageOn)];

    /// <summary>Puts the user in debt, as if it had sent too many requests in another protocol.</summary>
    private static async Task<IQueueDriver> OpenInDebtAsync(ContractUser user, string protocol, TimeSpan debt)
    {
        const int Rate = 1000;
        var driver = user.Open(protocol);
        await driver.CreateAsync(user.Name);
        await user.SetQuotaAsync(new(RequestsPerSecond: Rate));
        await driver.SendAsync(user.Name, "first");
        foreach (var usage in UsageOf(user))
        {
            usage.Requests.Rate = Rate;
            usage.Requests.Spend((long)(Rate * (1 + debt.TotalSeconds)));
        }

        return driver;
    }
}
