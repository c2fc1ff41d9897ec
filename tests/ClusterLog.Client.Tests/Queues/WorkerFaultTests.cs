using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Tests.Queues;

/// <summary>Workers whose requests or answers get lost, or whose brokers are away.</summary>
public sealed class WorkerFaultTests : QueueTest
{
    [Fact]
    public async Task Ack_RequestIsLost_IsSentAgainAndIsDone()
    {
        await using var worker = Client.OpenWorker("s");
        var records = await ReceiveFourAsync(worker);
        Subscription.SettleFaults.Enqueue(ProduceFault.DropBefore);
        await worker.AckAsync(records, Cancelled);
        Assert.Equal(4, Subscription.Queue().Acked.Count);
        Assert.Equal(2, Settled.Count());
    }

    [Fact]
    public async Task Ack_AnswerIsLost_IsDoneAndSaysThatItCannotKnow()
    {
        await using var worker = Client.OpenWorker("s");
        var records = await ReceiveFourAsync(worker);
        Subscription.SettleFaults.Enqueue(ProduceFault.DropAfter);
        var error = await Assert.ThrowsAsync<LeaseLostException>(() => worker.AckAsync(records, Cancelled));
        Assert.True(error.IsOutcomeUnknown);
        Assert.Equal(4, Subscription.Queue().Acked.Count);
    }

    [Theory]
    [InlineData(ErrorCode.StorageFailed)]
    [InlineData(ErrorCode.ShuttingDown)]
    public async Task Ack_IsCommittedThoughItsLeaderStops_SaysThatItCannotKnow(ErrorCode code)
    {
        await using var worker = Client.OpenWorker("s");
        var records = await ReceiveFourAsync(worker);
        Subscription.SettleFaults.Enqueue(new ProduceFault(code));
        Assert.True((await Assert.ThrowsAsync<LeaseLostException>(() => worker.AckAsync(records, Cancelled))).IsOutcomeUnknown);
    }

    [Fact]
    public async Task Ack_RequestAndOneLeaseAreLost_SettlesTheOthersAndNamesThatOne()
    {
        await using var worker = Client.OpenWorker("s");
        var records = await ReceiveFourAsync(worker);
        lock (Cluster.Gate)
        {
            Subscription.Queue().GiveToAnother(2);
        }

        Subscription.SettleFaults.Enqueue(ProduceFault.DropBefore);
        var error = await Assert.ThrowsAsync<LeaseLostException>(() => worker.AckAsync(records, Cancelled));
        Assert.Equal([2], Values(error.Records));
        Assert.Equal([0L, 1, 3], Subscription.Queue().Acked.Order());
    }

    [Fact]
    public async Task Receive_AfterManyFailuresABrokerDoesNotKnowTheSubscriptionYet_GoesOn()
    {
        var asked = new int[Partitions];
        Subscription.RefuseReceive = request => ++asked[request.Partitions[0].Partitions[0]] switch
        {
            < 10 => ErrorCode.NotLeader,
            10 => ErrorCode.UnknownSubscription,
            _ => ErrorCode.None,
        };
        await using var worker = Client.OpenWorker("s");
        Assert.Equal(4, (await ReceiveFourAsync(worker)).Count);
    }

    [Fact]
    public async Task Receive_AfterOneThatFoundNoLeader_GetsRecords()
    {
        await using var client = Cluster.CreateClient(requestTimeout: TimeSpan.FromSeconds(5));
        await using var worker = client.OpenWorker("s");
        Subscription.RefuseReceive = static _ => ErrorCode.NotLeader;
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => worker.ReceiveAsync(1, TimeSpan.Zero, Cancelled));
        Assert.True(error.IsTransient);
        Subscription.RefuseReceive = static _ => ErrorCode.None;

        // A request of the first call may still be on its way, and brings a single record.
        await ProduceAsync(4, partitions: 1);
        Assert.Equal([0, 1, 2, 3], Values(await ReceiveAllAsync(worker, 4)).Order());
    }

    private async Task<IReadOnlyList<LeasedRecord>> ReceiveFourAsync(Worker worker)
    {
        await ProduceAsync(4, partitions: 1);
        return await worker.ReceiveAsync(100, TimeSpan.FromMinutes(5), Cancelled);
    }
}
