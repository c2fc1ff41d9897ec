using System.Threading.Channels;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Replication.Shards;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace ClusterLog.Gateways.Tests.Contract;

/// <summary>What a paused queue promises through every protocol.</summary>
public sealed class PauseContractTests(SecureCluster secure) : IAsyncLifetime
{
    private ContractUser _user = null!;

    public static TheoryData<string> Protocols => [.. ContractUser.ProtocolsAndRedis];

    private string Queue => $"{_user.Name}-work";

    public async ValueTask InitializeAsync() => _user = await ContractUser.CreateAsync(secure);

    public ValueTask DisposeAsync() => _user.DisposeAsync();

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task Receive_WhilePaused_WaitsAndIsAnsweredOnResume(string protocol)
    {
        var driver = _user.Open(protocol);
        await driver.CreateAsync(Queue);
        await secure.Cluster.SyncAsync();
        await driver.SendAsync(Queue, "held");
        var held = Assert.Single(await driver.ReceiveAsync(Queue, 1));
        var receive = _user.Open(protocol).ReceiveAsync(Queue, 1);
        await UntilWaitingAsync();

        var subscription = driver.SubscriptionOf(Queue);
        await secure.Admin.PauseSubscriptionAsync(subscription, _user.Token);
        await driver.SendAsync(Queue, "later");
        Assert.True(await driver.TryAckAsync(held));

        await GatewayCluster.UntilAsync(async () =>
            await secure.Admin.Queues.CountAsync(subscription, _user.Token) is { Ready: 1, InFlight: 0 });
        await UntilWaitingAsync();
        Assert.False(receive.IsCompleted);
        await secure.Admin.ResumeSubscriptionAsync(subscription, _user.Token);
        Assert.Equal("later", Assert.Single(await receive).Body);
    }

    [Fact]
    public async Task BasicGet_WhilePaused_FindsTheQueueEmpty()
    {
        var driver = _user.Open("amqp");
        await driver.CreateAsync(Queue);
        await driver.SendAsync(Queue, "a");
        await using var connection = await AmqpDriver.ConnectAsync(_user);
        await using var channel = await connection.CreateChannelAsync(cancellationToken: _user.Token);

        await secure.Admin.PauseSubscriptionAsync(Queue, _user.Token);
        await driver.CreateAsync(Queue);

        Assert.Null(await channel.BasicGetAsync(Queue, autoAck: true, _user.Token));
        await secure.Admin.ResumeSubscriptionAsync(Queue, _user.Token);
        Assert.NotNull(await channel.BasicGetAsync(Queue, autoAck: true, _user.Token));
    }

    [Fact]
    public async Task StreamConsumer_WhileItsStreamIsPaused_GetsNothing()
    {
        await using var connection = await AmqpDriver.ConnectAsync(_user);
        await using var channel = await connection.CreateChannelAsync(cancellationToken: _user.Token);
        Dictionary<string, object?> stream = new() { ["x-queue-type"] = "stream" };
        await channel.QueueDeclareAsync(Queue, true, false, false, stream, cancellationToken: _user.Token);
        await _user.Open("amqp").SendAsync(Queue, "a");
        await secure.Admin.PauseSubscriptionAsync(Queue, _user.Token);
        var (inbox, consumer) = (Channel.CreateUnbounded<ulong>(), new AsyncEventingBasicConsumer(channel));
        consumer.ReceivedAsync += (_, got) => Task.FromResult(inbox.Writer.TryWrite(got.DeliveryTag));

        await channel.BasicQosAsync(0, 10, global: false, _user.Token);
        Dictionary<string, object?> first = new() { ["x-stream-offset"] = "first" };
        await channel.BasicConsumeAsync(Queue, false, "", first, consumer, _user.Token);

        await UntilWaitingAsync();
        Assert.False(inbox.Reader.TryPeek(out _));
        await secure.Admin.ResumeSubscriptionAsync(Queue, _user.Token);
        Assert.Equal(1UL, await inbox.Reader.ReadAsync(_user.Token));
    }

    [Fact]
    public async Task Redrive_WithBothQueuesPaused_WorksButAMoveFails()
    {
        var (driver, letters) = (_user.Open("sqs"), $"{_user.Name}-letters");
        await driver.CreateAsync(letters);
        await driver.CreateAsync(Queue, letters);
        await driver.SendAsync(Queue, "a");
        await driver.RejectAsync(await driver.ReceiveAsync(Queue, 1));
        await GatewayCluster.UntilAsync(async () => await driver.CountDeadLettersAsync(Queue, letters) == 1);
        await secure.Admin.PauseSubscriptionAsync(Queue, _user.Token);
        await secure.Admin.PauseSubscriptionAsync(letters, _user.Token);

        var move = await secure.Admin.Redrives.StartAsync(letters, new() { IsMove = true }, _user.Token);

        var failed = await secure.Admin.Redrives.WaitAsync(letters, move.Id, _user.Token);
        Assert.Contains("is paused", failed.Failure, StringComparison.Ordinal);
        Assert.Equal(new RedriveResult(1, 0), await secure.Admin.RedriveAsync(Queue, null, _user.Token));
    }

    /// <summary>Waits until a receive is parked at the leader, which means that it has been refused records.</summary>
    private Task UntilWaitingAsync() => GatewayCluster.UntilAsync(async () =>
    {
        var partition = secure.Cluster.Brokers[0].Metadata.Snapshot.FindPartition(Queue, 0)!;
        var counts = await Task.WhenAll(secure.Cluster.Brokers.Select(broker => broker.Shards.AskAsync(
            partition.Group,
            shard => partition.Subscriptions.Sum(one =>
                PartitionQueues.LedOn(shard, partition.Group)?.CountWaitingReceives(one.Id) ?? 0))));
        return counts.Sum() > 0;
    });
}
