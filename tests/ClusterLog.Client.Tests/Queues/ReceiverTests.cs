using System.Runtime.InteropServices;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Testing;

namespace ClusterLog.Client.Tests.Queues;

/// <summary>What front ends rely on: credit, waiting at every leader, and cancellation.</summary>
public sealed class ReceiverTests : QueueTest
{
    private static readonly TimeSpan Forever = Timeout.InfiniteTimeSpan;
    private static readonly ReceiverOptions Options = new() { Topic = "t" };

    private IEnumerable<ReceiveRequest> LongPolls => Subscription.Receives.Where(static one => one.MaxWaitMs > 0);

    private int Leased => Enumerable.Range(0, Partitions)
        .Sum(partition => Subscription.Queue(partition).Outstanding.Values.Count(static lease => !lease.IsReady));

    [Theory]
    [InlineData(nameof(ReceiveMode.Consumer))]
    [InlineData(nameof(ReceiveMode.Request))]
    [InlineData(nameof(ReceiveMode.Worker))]
    public async Task Receive_Cancelled_InterruptsOneLongPollAtEachLeader(string mode)
    {
        await using var client = await ConnectWithStoppedClockAsync();
        await using var receiver = client.OpenReceiver("s", Options with { Mode = Enum.Parse<ReceiveMode>(mode) });
        using var cancelling = new CancellationTokenSource();
        var receiving = receiver.ReceiveAsync(1, Forever, cancelling.Token);
        await Cluster.WaitUntilAsync(() => LongPolls.Count() == Partitions);

        await cancelling.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => receiving);
        await Cluster.WaitUntilAsync(() => Subscription.Interrupts.Count == Partitions);
        var first = LongPolls.Take(Partitions).ToList();
        Assert.Equal([0, 1, 2], first.Select(static poll => poll.Partitions[0].Partitions[0]).Order());
        Assert.All(first, static poll => Assert.Equal(10_000, poll.MaxWaitMs));
    }

    [Fact]
    public async Task Receive_BacklogAtEveryLeader_LeasesOnlyTheCreditAndStarvesNone()
    {
        await ProduceAsync(300);
        await using var client = await ConnectWithStoppedClockAsync();
        await using var receiver = client.OpenReceiver("s", Options);
        HashSet<int> partitions = [];
        for (var received = 1; received <= 60; received++)
        {
            var record = Assert.Single(await receiver.ReceiveAsync(1, Forever, Cancelled));
            partitions.Add(record.Record.Partition.Partition);
            Assert.Equal(received, Leased);
        }

        Assert.Equal(Partitions, partitions.Count);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public async Task Receive_SeveralLeadersAnswerAtOnce_GivesBackTheExtraRecords(bool isOld, int deliveries)
    {
        await using var receiver = Client.OpenReceiver("s", Options);
        lock (Cluster.Gate)
        {
            Enumerable.Range(0, Partitions).ToList().ForEach(one => Subscription.Queue(one).IsOld = isOld);
        }

        // Hidden until all polls wait, so that each leases one.
        await ProduceAsync(Partitions);
        Hide(true);
        var receiving = receiver.ReceiveAsync(1, Forever, Cancelled);
        await Cluster.WaitUntilAsync(() => LongPolls.Count() >= Partitions);
        Hide(false);

        var kept = Assert.Single(await receiving).Record.Partition.Partition;

        var others = Enumerable.Range(0, Partitions).Where(one => one != kept).Select(one => Subscription.Queue(one));
        await Cluster.WaitUntilAsync(
            () => others.All(static queue => queue.Outstanding.Values.Any(one => one.IsReady)));
        Assert.All(others, queue => Assert.Equal(
            (deliveries, 0), (queue.Outstanding[0].Deliveries, queue.Outstanding[0].Failures)));

        void Hide(bool isHidden)
        {
            lock (Cluster.Gate)
            {
                Enumerable.Range(0, Partitions).ToList()
                    .ForEach(one => Subscription.Queue(one).Next = isHidden ? 1 : 0);
            }

            Cluster.SignalChange();
        }
    }

    [Fact]
    public async Task Receive_AfterARequeue_WaitsForItSoThatNothingOvertakes()
    {
        await ProduceAsync(2, partitions: 1);
        await using var receiver = Client.OpenReceiver("s", Options);
        var first = await receiver.ReceiveAsync(1, Forever, Cancelled);
        var gate = new TaskCompletionSource();
        Subscription.SettleGate = gate.Task;

        receiver.Settle(first, SettleVerb.Release);
        var receiving = receiver.ReceiveAsync(1, Forever, Cancelled);
        await Cluster.WaitUntilAsync(() => Subscription.Settles.Count == 1);
        gate.SetResult();

        Assert.Equal([0], Values(await receiving));
    }

    [Fact]
    public async Task Receive_LeadersDoNotKnowAQueueThatExists_RetriesUntilItIsDeleted()
    {
        var exists = true;
        Subscription.RefuseReceive = static _ => ErrorCode.UnknownSubscription;
        await using var receiver = Client.OpenReceiver("s", Options with { Exists = () => Volatile.Read(ref exists) });
        var receiving = receiver.ReceiveAsync(1, Forever, Cancelled);
        await Cluster.WaitUntilAsync(() => Subscription.Receives.Count > 10 * Partitions);
        Assert.False(receiving.IsCompleted);

        Volatile.Write(ref exists, false);

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => receiving);
        Assert.Equal(ErrorCode.UnknownSubscription, error.Code);
    }

    [Fact]
    public async Task ReceiveOnce_SeveralPartitionsAtOneLeader_FillsTheBatchAndKeepsItLeased()
    {
        Array.ForEach(Topic, partition => Cluster.MoveLeader(partition, 1));
        await ProduceAsync(6);

        var received = await Client.ReceiveOnceAsync("s", new(), 5, TimeSpan.Zero, Cancelled);

        Assert.Equal(5, Values(received.Select(static one => one.Leased)).Distinct().Count());
        Assert.Equal(5, Leased);
        Assert.Empty(Settled);
    }

    [Fact]
    public async Task ReceiveOnce_Backpressure_IsReportedInsteadOfRetried()
    {
        Subscription.RefuseReceive = static _ => ErrorCode.QuotaExceeded;
        var options = Options with { ReportsAtOnce = static code => code == ErrorCode.QuotaExceeded };

        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => Client.ReceiveOnceAsync("s", options, 1, Forever, Cancelled));

        Assert.Equal(ErrorCode.QuotaExceeded, error.Code);
    }

    [Fact]
    public async Task Stop_WithAPollAtAFrozenFormerLeader_DoesNotWaitForTheRequestTimeout()
    {
        await using var client = Cluster.CreateClient(requestTimeout: TimeSpan.FromHours(1));
        var (frozen, own) = (Cluster.Brokers[Topic[0].LeaderId - 1], Cluster.Brokers[Topic[1].LeaderId - 1]);
        client.Options.OwnBroker = new("127.0.0.1", own.Port);
        await using var receiver = client.OpenReceiver("s", Options);
        using var cancelling = new CancellationTokenSource();
        var receiving = receiver.ReceiveAsync(1, Forever, cancelling.Token);
        await Cluster.WaitUntilAsync(() => LongPolls.Count() >= Partitions);

        frozen.IsFrozen = true;
        Cluster.MoveLeader(Topic[0], own.Id);
        await Cluster.WaitUntilAsync(
            () => LongPolls.Count(static poll => poll.Partitions[0].Partitions.Contains(0)) > 1);
        await cancelling.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => receiving);
        await receiver.StopReceivingAsync().WaitAsync(TimeSpan.FromMinutes(1), Cancelled);
    }

    [Fact]
    public async Task Receiver_OfAGatewayConsumer_DoesNotKeepTheLastRecordAlive()
    {
        await ProduceAsync(1);
        await using var receiver = Client.OpenReceiver("s", Options with { Mode = ReceiveMode.Consumer });

        var payload = await Task.Run(ReceiveAsync, Cancelled);

        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (payload.IsAlive)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, patience.Token);
            GC.Collect();
        }

        Assert.Equal(1, Leased);

        async Task<WeakReference> ReceiveAsync()
        {
            var leased = Assert.Single(await receiver.ReceiveAsync(1, Forever, Cancelled));
            Assert.True(MemoryMarshal.TryGetArray(leased.Record.Value!.Value, out var bytes));
            return new(bytes.Array);
        }
    }

    /// <summary>No turn, linger or poll ends by itself.</summary>
    private async Task<ClusterLogClient> ConnectWithStoppedClockAsync()
    {
        var client = Cluster.CreateClient(new ManualTimeProvider(), TimeSpan.FromHours(1));
        await client.RequireTopicAsync("t", Cancelled);
        return client;
    }
}
