using System.Text;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Gateways.Tests.Contract;

/// <summary>
/// What a queue promises through every protocol. A row names the protocol under test. In a mixed row SQS creates the
/// queue, because it serves only its own, and the other protocols use it too.
/// </summary>
public sealed class QueueContractTests(SecureCluster secure) : IAsyncLifetime
{
    private const string Mixed = "mixed";
    private const int ReceiveMax = 10;

    private ContractUser _user = null!;

    public static TheoryData<string> Protocols => [.. ContractUser.Protocols.Keys];

    public static TheoryData<string> ProtocolsAndRedis => [.. ContractUser.ProtocolsAndRedis];

    public static TheoryData<string> ProtocolsAndMixed => [.. ContractUser.Protocols.Keys, Mixed];

    public static TheoryData<string, string, bool> Redrives => new()
    {
        { "native", "native", false },
        { "native", "http", true },
        { "http", "http", false },
        { "amqp", "native", true },
        { "amqp", "http", false },
        { "pubsub", "native", true },
        { "sqs", "sqs", true },
        { "sqs", "native", true },
        { "sqs", "http", false },
    };

    private string Queue => $"{_user.Name}-work";

    private string Letters => $"{_user.Name}-letters";

    public async ValueTask InitializeAsync() => _user = await ContractUser.CreateAsync(secure);

    public ValueTask DisposeAsync() => _user.DisposeAsync();

    [Theory]
    [MemberData(nameof(ProtocolsAndMixed))]
    public async Task Fairness_BurstForIdleConsumers_IsSpreadOverAll(string protocol)
    {
        await CreateAsync(protocol == Mixed ? "sqs" : protocol);
        var protocols = protocol == Mixed ? ContractUser.Protocols.Keys : Enumerable.Repeat(protocol, 4);
        var receives = protocols.Select(one => _user.Open(one).ReceiveAsync(Queue, ReceiveMax)).ToArray();
        await GatewayCluster.UntilAsync(async () => await CountWaitingReceivesAsync() == receives.Length);

        // One batch, which any one of the consumers has room for.
        await using var producer = secure.Cluster.Client.CreateProducer(new() { Linger = TimeSpan.FromHours(1) });
        for (var i = 0; i < 2 * receives.Length; i++)
        {
            await producer.EnqueueAsync(new(Queue, "task"u8.ToArray()), cancellationToken: _user.Token);
        }

        await producer.FlushAsync(_user.Token);
        await foreach (var receive in Task.WhenEach(receives))
        {
            Assert.InRange((await receive).Length, 1, 3);
        }
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task Settlement_AckAfterARelease_ReportsWhatItDid(string protocol)
    {
        var driver = await CreateAsync(protocol);
        await driver.SendAsync(Queue, "a");
        var message = Assert.Single(await driver.ReceiveAsync(Queue, 1));
        await driver.ReleaseAsync(message);
        await AwaitCountsAsync([driver], ready: 1, inFlight: 0);

        var isAcked = await driver.TryAckAsync(message);

        Assert.True(isAcked || !driver.KeepsReleasedHandles, "The latest handle was refused.");
        Assert.Equal(new QueueDepth(isAcked ? 0 : 1, 0, 0, 0, 0), await CountAsync() with { Consumers = 0 });
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task Settlement_OutdatedHandle_LeavesTheMessageToItsNewReceiver(string protocol)
    {
        var (first, second) = (await CreateAsync(protocol), _user.Open(protocol));
        await first.SendAsync(Queue, "a");
        var outdated = Assert.Single(await first.ReceiveAsync(Queue, 1));
        await first.ReleaseAsync(outdated);
        var latest = Assert.Single(await second.ReceiveAsync(Queue, 1));

        Assert.Equal(!first.ReportsOutdatedAcks, await first.TryAckAsync(outdated));
        Assert.Equal(1, (await CountAsync()).InFlight);

        Assert.True(await second.TryAckAsync(latest));
        await AwaitCountsAsync([second, _user.Open("native")], ready: 0, inFlight: 0);
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task KeyOrder_RecordInFlight_HoldsBackItsKeyOnly(string protocol)
    {
        // SQS orders only its own FIFO queues, and the other protocols can use them too.
        var (queue, driver) = ($"{Queue}.fifo", _user.Open(protocol));
        await _user.Open("sqs").CreateAsync(queue);
        await secure.Cluster.SyncAsync();
        await using var producer = secure.Cluster.Client.CreateProducer();
        await SendAsync("a1");
        var first = Assert.Single(await driver.ReceiveAsync(queue, 1));
        await SendAsync("a2");
        await SendAsync("b1");

        Assert.Equal("b1", Assert.Single(await driver.ReceiveAsync(queue, ReceiveMax)).Body);

        await driver.ReleaseAsync(first);
        foreach (var body in new[] { "a1", "a2" })
        {
            var message = Assert.Single(await driver.ReceiveAsync(queue, 1));
            Assert.Equal(body, message.Body);
            Assert.True(await driver.TryAckAsync(message));
        }

        async Task SendAsync(string body)
        {
            var bytes = Encoding.UTF8.GetBytes(body);
            await producer.ProduceAsync(new ProducerRecord(queue, bytes) { Key = bytes.AsMemory()[..1] }, _user.Token);
        }
    }

    [Theory]
    [MemberData(nameof(Redrives))]
    public async Task Redrive_DeadLetters_CountTheSameAndComeBackOnce(
        string owner, string redriver, bool deletesOriginals)
    {
        var driver = _user.Open(owner);
        await driver.CreateAsync(Letters);
        await driver.CreateAsync(Queue, Letters);
        await secure.Cluster.SyncAsync();
        IQueueDriver[] views = [driver, _user.Open("native"), _user.Open("http")];
        await driver.SendAsync(Queue, "a");
        await driver.SendAsync(Queue, "b");
        await driver.RejectAsync(await ReceiveAsync(driver, 2));
        await AwaitDeadLettersAsync(views, 2);
        await AwaitCountsAsync(views, ready: 2, inFlight: 0, Letters);
        if (deletesOriginals)
        {
            await secure.Admin.PurgeTopicAsync(Queue, cancellationToken: _user.Token);
        }

        await _user.Open(redriver).RedriveAsync(Queue, Letters);

        await AwaitDeadLettersAsync(views, 0);
        await AwaitCountsAsync(views, ready: 0, inFlight: 0, Letters);
        await AwaitCountsAsync(views, ready: 2, inFlight: 0);
        Assert.Equal(["a", "b"], (await ReceiveAsync(driver, 2)).Select(static one => one.Body).Order());
    }

    [Theory]
    [MemberData(nameof(ProtocolsAndRedis))]
    public async Task Counts_MessagesOfEveryProtocolAndOfTransactions_AgreeInEveryView(string protocol)
    {
        await CreateAsync("sqs");
        var all = ContractUser.ProtocolsAndRedis.ToDictionary(static name => name, _user.Open);
        foreach (var (name, sender) in all)
        {
            await sender.SendAsync(Queue, name);
        }

        await using var producer = secure.Cluster.Client.CreateTransactionalProducer(_user.Name);
        foreach (var commits in new[] { true, false })
        {
            await using var transaction = await producer.BeginTransactionAsync(_user.Token);
            await transaction.ProduceAsync(new ProducerRecord(Queue, "transaction"u8.ToArray()), _user.Token);
            await (commits ? transaction.CommitAsync(_user.Token) : transaction.AbortAsync(_user.Token));
        }

        string[] bodies = [.. all.Keys, "transaction"];
        await AwaitCountsAsync(all.Values, ready: bodies.Length, inFlight: 0);
        var messages = await ReceiveAsync(all[protocol], bodies.Length);
        Assert.Equal(bodies.Order(), messages.Select(static one => one.Body).Order());
        await AwaitCountsAsync(all.Values, ready: 0, inFlight: bodies.Length);
        foreach (var message in messages)
        {
            Assert.True(await all[protocol].TryAckAsync(message));
        }

        await AwaitCountsAsync(all.Values, ready: 0, inFlight: 0);
    }

    [Theory]
    [MemberData(nameof(ProtocolsAndRedis))]
    public async Task Access_QueueOfAnotherUser_AllowsOnlyWhatWasGranted(string protocol)
    {
        var owner = await CreateAsync(protocol);
        await owner.SendAsync(Queue, "a");
        await using var other = await ContractUser.CreateAsync(secure);
        var (guest, source) = (other.Open(protocol), $"{other.Name}-source");
        await AssertDeniedAsync(guest, () => guest.CountAsync(Queue));
        await AssertDeniedAsync(guest, () => guest.ReceiveAsync(Queue, 1));

        await GrantAsync(other, AclResourceType.Topic, Queue, AclOperation.Describe, AclOperation.Read);
        var subscription = owner.SubscriptionOf(Queue);
        await GrantAsync(other, AclResourceType.Subscription, subscription, AclOperation.Describe, AclOperation.Read);
        await AssertDeniedAsync(guest, () => guest.SendAsync(Queue, "denied"));
        await (guest.HasRoutes ? AssertDeniedAsync(guest, () => guest.RouteAsync(source, Queue)) : Task.CompletedTask);
        Assert.Equal("a", Assert.Single(await guest.ReceiveAsync(Queue, ReceiveMax)).Body);

        await GrantAsync(other, AclResourceType.Topic, Queue, AclOperation.Write);
        await (guest.HasRoutes ? guest.RouteAsync(source, Queue) : Task.CompletedTask);
        await guest.SendAsync(Queue, "b");
        await AwaitCountsAsync([owner, guest], ready: 1, inFlight: 1);
    }

    private static async Task AssertDeniedAsync(IQueueDriver driver, Func<Task> call)
    {
        var error = await Assert.ThrowsAnyAsync<Exception>(call);
        Assert.True(driver.IsAccessDenied(error), $"Expected a denial, got {error}");
    }

    /// <summary>Like <see cref="GatewayCluster.UntilAsync"/>, but a timeout shows the last value.</summary>
    private static async Task AwaitAsync<T>(IQueueDriver view, Func<Task<T>> read, Func<T, bool> isExpected)
    {
        T? last = default;
        try
        {
            await GatewayCluster.UntilAsync(async () => isExpected(last = await read()));
        }
        catch (OperationCanceledException)
        {
            Assert.Fail($"{view.GetType().Name} still counts {last}.");
        }
    }

    private async Task<IQueueDriver> CreateAsync(string protocol)
    {
        var driver = _user.Open(protocol);
        await driver.CreateAsync(Queue);
        await secure.Cluster.SyncAsync();
        return driver;
    }

    private async Task<QueueMessage[]> ReceiveAsync(IQueueDriver driver, int count)
    {
        var messages = await driver.ReceiveAsync(Queue, count);
        return messages.Length >= count
            ? messages
            : [.. messages, .. await ReceiveAsync(driver, count - messages.Length)];
    }

    private Task<QueueDepth> CountAsync() => secure.Admin.Queues.CountAsync(Queue, _user.Token);

    private async Task AwaitCountsAsync(
        IEnumerable<IQueueDriver> views, long ready, long inFlight, string? queue = null)
    {
        foreach (var view in views)
        {
            await AwaitAsync(
                view,
                () => view.CountAsync(queue ?? Queue),
                count => count.Ready == ready && (count.InFlight ?? inFlight) == inFlight);
        }
    }

    private async Task AwaitDeadLettersAsync(IQueueDriver[] views, long letters)
    {
        foreach (var view in views)
        {
            await AwaitAsync(view, () => view.CountDeadLettersAsync(Queue, Letters), count => count == letters);
        }
    }

    private async Task GrantAsync(ContractUser user, AclResourceType type, string name, params AclOperation[] rights)
    {
        var entries = rights.Select(operation => new AclEntry($"User:{user.Name}", type, name, operation));
        await secure.Admin.Security.AddAclsAsync(entries, _user.Token);
        await secure.Cluster.SyncAsync();
    }

    /// <summary>No protocol tells a client that its receive is waiting, so this asks the leader.</summary>
    private async Task<int> CountWaitingReceivesAsync()
    {
        var metadata = secure.Cluster.Brokers[0].Metadata.Snapshot;
        var (group, subscription) = (metadata.FindPartition(Queue, 0)!.Group, metadata.Subscriptions[Queue].Id);
        var counts = await Task.WhenAll(secure.Cluster.Brokers.Select(broker => broker.Shards.AskAsync(
            group, shard => PartitionQueues.LedOn(shard, group)?.CountWaitingReceives(subscription) ?? 0)));
        return counts.Sum();
    }
}
