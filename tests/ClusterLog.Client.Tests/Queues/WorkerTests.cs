using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Tests.Queues;

/// <summary>Records that are received and settled by hand.</summary>
public sealed class WorkerTests : QueueTest
{
    private static readonly TimeSpan Now = TimeSpan.Zero;

    [Fact]
    public async Task Prefetch_LeasesRecordsUnasked_AndGivesThemBackAtTheEnd()
    {
        await ProduceAsync(4, partitions: 1);
        Assert.Throws<ArgumentException>(() => Client.OpenWorker("s", new WorkerOptions { Prefetch = 4, Lease = TimeSpan.Zero }));
        await using (var worker = Client.OpenWorker("s", new WorkerOptions { Prefetch = 3 }))
        {
            await worker.AckAsync(await worker.ReceiveAsync(1, cancellationToken: Cancelled), Cancelled);
            await Cluster.WaitUntilAsync(() => Subscription.Queue().Outstanding.Count == 3);
        }

        Assert.All(Subscription.Queue().Outstanding.Values, static lease => Assert.True(lease is { IsReady: true, Failures: 0 }));
    }

    [Fact]
    public async Task Receive_Result_IsAlsoAReadOnlyIList()
    {
        await ProduceAsync(3, partitions: 1);
        await using var worker = Client.OpenWorker("s");
        var received = await worker.ReceiveAsync(3 * Partitions, cancellationToken: Cancelled);

        var list = (IList<LeasedRecord>)received;
        var copy = new LeasedRecord[4];
        list.CopyTo(copy, 1);

        Assert.Equal([0, 1, 2], Values(copy[1..]));
        Assert.Equal(2, list.IndexOf(received[2]));
        Assert.True(((System.Collections.IList)received).Contains(received[1]));
        Assert.Throws<NotSupportedException>(list.Clear);
    }

    [Fact]
    public async Task Receive_RecordsOfAllBrokers_GivesEachOnce()
    {
        await ProduceAsync(300);
        await using var worker = Client.OpenWorker("s");
        var records = new List<LeasedRecord>();
        while (await worker.ReceiveAsync(50, Now, Cancelled) is { Count: > 0 } received)
        {
            Assert.InRange(received.Count, 1, 50);
            records.AddRange(received);
        }

        Assert.Equal(Enumerable.Range(0, 300), Values(records).Order());
        Assert.All(records, static record => Assert.Equal((1, 0), (record.Deliveries, record.Failures)));
        await worker.AckAsync(records, Cancelled);
        Assert.All(Enumerable.Range(0, Partitions), partition => Assert.Equal(100, Subscription.Queue(partition).Acked.Count));
        Assert.Equal(Partitions, Subscription.Settles.Count);
    }

    [Fact]
    public async Task Receive_RecordsWithPriorities_HasTheMostUrgentFirst()
    {
        await using var producer = Client.CreateProducer();
        byte[] priorities = [0, 3, 9, 3, 0];
        for (var i = 0; i < priorities.Length; i++)
        {
            await producer.ProduceAsync(Text.Record($"{i}", 0) with { Priority = priorities[i] }, Cancelled);
        }

        await using var worker = Client.OpenWorker("s");
        Assert.Equal([2, 1, 3, 0, 4], Values(await worker.ReceiveAsync(50, Now, Cancelled)));
    }

    [Fact]
    public async Task Receive_NothingThere_AsksEveryPartitionAndGivesNone()
    {
        await using var worker = Client.OpenWorker("s");
        Assert.Empty(await worker.ReceiveAsync(1, Now, Cancelled));
        Assert.Equal([0, 1, 2], Subscription.Receives.SelectMany(static one => one.Partitions[0].Partitions).Order());
    }

    [Fact]
    public async Task Receive_RecordsComeLater_GetsThem()
    {
        await using var worker = Client.OpenWorker("s");
        var receiving = worker.ReceiveAsync(1, TimeSpan.FromMinutes(5), Cancelled);
        await Cluster.WaitUntilAsync(() => Subscription.Receives.Count >= Partitions);
        await ProduceAsync(1);
        Assert.Equal([0], Values(await receiving));
    }

    [Fact]
    public async Task Receive_TopicGrows_GetsRecordsOfTheNewPartition()
    {
        await using var worker = Client.OpenWorker("s");
        var receiving = worker.ReceiveAsync(1, TimeSpan.FromMinutes(5), Cancelled);
        await Cluster.WaitUntilAsync(() => Subscription.Receives.Count >= Partitions);
        Cluster.Grow("t");
        await Cluster.WaitUntilAsync(() => Subscription.Receives.Any(static one => one.Partitions[0].Partitions.Contains(Partitions)));
        await using var producer = Client.CreateProducer();
        await producer.ProduceAsync(Text.Record("7", Partitions), Cancelled);
        Cluster.SignalChange();
        Assert.Equal([7], Values(await receiving));
    }

    [Fact]
    public async Task Receive_LeaderMovesWhileItIsAsked_GetsRecordsOfTheNewOne()
    {
        await using var worker = Client.OpenWorker("s");
        var receiving = worker.ReceiveAsync(1, TimeSpan.FromMinutes(5), Cancelled);
        await Cluster.WaitUntilAsync(() => Subscription.Receives.Count >= Partitions);
        Cluster.MoveLeader(Topic[0], 2);
        await ProduceAsync(1);
        Assert.Equal([0], Values(await receiving));
    }

    [Fact]
    public async Task Receive_Cancelled_TakesNothing()
    {
        await using var worker = Client.OpenWorker("s");
        using var cancelling = new CancellationTokenSource();
        var receiving = worker.ReceiveAsync(1, TimeSpan.FromMinutes(5), cancelling.Token);
        await cancelling.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => receiving);
        await ProduceAsync(1);
        Assert.Equal([0], Values(await worker.ReceiveAsync(1, cancellationToken: Cancelled)));
    }

    [Fact]
    public async Task Receive_WithLimitsOfItsOwn_TellsThemToBrokers()
    {
        await using (var worker = Client.OpenWorker("s", new WorkerOptions { ReceiveBytesMax = 500, Lease = TimeSpan.FromHours(12) }))
        {
            await worker.ReceiveAsync(1, TimeSpan.Zero, Cancelled);
        }

        Assert.Equal([(500, 43_200_000)], Subscription.Receives.Select(static one => (one.MaxBytes, one.LeaseMs)).Distinct());
    }

    [Fact]
    public async Task Receive_AsMuchAsMayBeIsInFlight_WaitsForRoom()
    {
        await ProduceAsync(9, partitions: 1);
        await using var worker = Client.OpenWorker("s", new WorkerOptions { InFlightMax = 3 });
        var first = new List<LeasedRecord>();
        while (first.Count < 3)
        {
            first.AddRange(await worker.ReceiveAsync(3, cancellationToken: Cancelled));
        }

        Assert.Empty(await worker.ReceiveAsync(9, Now, Cancelled));
        await worker.AckAsync(first, Cancelled);
        Assert.NotEmpty(await worker.ReceiveAsync(9, Now, Cancelled));
    }

    [Fact]
    public async Task Receive_NoSuchSubscription_FailsAfterSomeAnswers()
    {
        await using var worker = Client.OpenWorker("nobody");
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => worker.ReceiveAsync(1, cancellationToken: Cancelled));
        Assert.Equal(ErrorCode.UnknownSubscription, error.Code);
    }

    [Fact]
    public async Task Receive_DamagedBatch_CountsAsFailureAndComesAgain()
    {
        await ProduceAsync(1);
        Cluster.FetchDamage.Enqueue(4);
        await using var worker = Client.OpenWorker("s");
        var record = Assert.Single(await worker.ReceiveAsync(1, cancellationToken: Cancelled));
        Assert.Equal((2, 1), (record.Deliveries, record.Failures));
        Assert.Contains("corrupt", Settled.First().Item.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Settle_EachVerb_TellsWhatTheCallSays()
    {
        await ProduceAsync(5, partitions: 1);
        await using var worker = Client.OpenWorker("s");
        var records = await ReceiveAllAsync(worker, 5);
        await worker.AckAsync([records[0]], Cancelled);
        await worker.ReleaseAsync([records[1]], TimeSpan.FromSeconds(2), Cancelled);
        await worker.FailAsync([records[2]], "later", cancellationToken: Cancelled);
        await worker.FailAsync([records[3]], "soon", TimeSpan.FromSeconds(3), Cancelled);
        await worker.ExtendAsync([records[4]], TimeSpan.FromMinutes(1), Cancelled);
        await worker.RejectAsync([records[4]], new string('x', 200), Cancelled);
        Assert.Equal(
            [
                Item(0, SettleVerb.Ack, 0, string.Empty),
                Item(1, SettleVerb.Release, 2_000, string.Empty),
                Item(2, SettleVerb.Fail, -1, "later"),
                Item(3, SettleVerb.Fail, 3_000, "soon"),
                Item(4, SettleVerb.Extend, 60_000, string.Empty),
                Item(4, SettleVerb.Reject, 0, new string('x', 128)),
            ],
            Settled.Select(static one => one.Item));

        SettledItem Item(int offset, SettleVerb verb, int delayMs, string reason) =>
            new(offset, 1, (ulong)records[offset].Token, verb, delayMs, reason);
    }

    [Fact]
    public async Task Ack_SomeLeasesAreLost_SettlesTheOthersAndNamesThose()
    {
        await ProduceAsync(10, partitions: 1);
        await using var worker = Client.OpenWorker("s");
        var records = await ReceiveAllAsync(worker, 10);
        lock (Cluster.Gate)
        {
            Subscription.Queue().GiveToAnother(3);
            Subscription.Queue().GiveToAnother(7);
        }

        var error = await Assert.ThrowsAsync<LeaseLostException>(() => worker.AckAsync(records, Cancelled));
        Assert.Equal([3, 7], Values(error.Records));
        Assert.False(error.IsOutcomeUnknown);
        Assert.Contains("offset 3 of t/0", error.Message, StringComparison.Ordinal);
        Assert.Equal([0L, 1, 2, 4, 5, 6, 8, 9], Subscription.Queue().Acked.Order());
    }

    [Fact]
    public async Task Ack_LeaderHasMoved_FollowsIt()
    {
        await ProduceAsync(1);
        await using var worker = Client.OpenWorker("s");
        var records = await ReceiveAllAsync(worker, 1);
        Cluster.MoveLeader(Topic[0], 3);
        await worker.AckAsync(records, Cancelled);
        Assert.Single(Subscription.Queue().Acked);
    }

    [Fact]
    public async Task Ack_ManyCallsWhileOneIsUnderWay_GoTogetherAsOneItem()
    {
        await ProduceAsync(20, partitions: 1);
        await using var worker = Client.OpenWorker("s");
        var records = await ReceiveAllAsync(worker, 20);
        var gate = new TaskCompletionSource();
        Subscription.SettleGate = gate.Task;
        var first = worker.AckAsync([records[0]], Cancelled);
        await Cluster.WaitUntilAsync(() => Subscription.Settles.Count == 1);
        var others = records.Skip(1).Reverse().Select(record => worker.AckAsync([record], Cancelled)).ToArray();
        gate.SetResult();
        await Task.WhenAll([first, .. others]);
        Assert.Equal([(0L, 1), (1L, 19)], Settled.Select(static one => (one.Item.Offset, one.Item.Count)));
    }

    [Fact]
    public async Task Reject_NoMoreCanDieNow_WaitsAndHoldsUpNoOthers()
    {
        await ProduceAsync(3, partitions: 1);
        Subscription.Queue().DeadMax = 0;
        await using var worker = Client.OpenWorker("s");
        var records = await ReceiveAllAsync(worker, 3);
        var rejecting = worker.RejectAsync([records[0]], cancellationToken: Cancelled);
        await worker.AckAsync([records[1]], Cancelled);
        await worker.AckAsync([records[2]], Cancelled);
        Assert.False(rejecting.IsCompleted);
        Subscription.Queue().DeadMax = 1;
        await rejecting;
    }

    [Fact]
    public async Task Hold_LongerThanTheLease_ExtendsIt()
    {
        Subscription.LeaseMs = 1500;
        await ProduceAsync(2, partitions: 1);
        await using var worker = Client.OpenWorker("s");
        var records = await ReceiveAllAsync(worker, 2);
        await Cluster.WaitUntilAsync(() => Subscription.Settles.Count >= 5);
        Assert.All(Settled, static one => Assert.Equal((SettleVerb.Extend, 1500), (one.Item.Verb, one.Item.DelayMs)));
        await worker.AckAsync(records, Cancelled);
    }

    [Fact]
    public async Task Dispose_WithRecords_GivesThemBack()
    {
        await ProduceAsync(10, partitions: 1);
        var worker = Client.OpenWorker("s");
        var records = await ReceiveAllAsync(worker, 10);
        await worker.AckAsync([.. records.Take(4)], Cancelled);
        await worker.DisposeAsync();
        Assert.Equal([4L, 5, 6, 7, 8, 9], Subscription.Queue().Outstanding.Where(static one => one.Value.IsReady).Select(static one => one.Key));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => worker.ReceiveAsync(1, Now, Cancelled));
    }

    [Fact]
    public async Task Dispose_WhileBrokersAreAsked_GivesBackWhatTheyStillGive()
    {
        var worker = Client.OpenWorker("s");
        var receiving = worker.ReceiveAsync(1, TimeSpan.FromMinutes(5), Cancelled);
        await Cluster.WaitUntilAsync(() => Subscription.Receives.Count >= Partitions);
        var disposing = worker.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => receiving);
        await ProduceAsync(Partitions);
        await disposing;
        Assert.All(
            Enumerable.Range(0, Partitions).SelectMany(partition => Subscription.Queue(partition).Outstanding.Values),
            static lease => Assert.True(lease.IsReady));
    }
}
