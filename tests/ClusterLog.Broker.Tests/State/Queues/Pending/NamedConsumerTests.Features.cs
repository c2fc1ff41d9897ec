using System.Text;
using ClusterLog.Broker.Tests.Services.Queues;
using ClusterLog.Client;
using ClusterLog.Protocol;
using static ClusterLog.Broker.Tests.State.Queues.Pending.PendingScene;

namespace ClusterLog.Broker.Tests.State.Queues.Pending;

/// <content>Where named consumers meet the other features of a subscription.</content>
public sealed partial class NamedConsumerTests
{
    private Admin Admin => _scene.Client.Admin;

    [Fact]
    public async Task Receive_BesideAWorker_SharesTheRecordsAndTakesReleasedOnes()
    {
        await _scene.CreateAsync(records: 1, "lease=1h");
        await _scene.ReceiveAsync("a");
        await _scene.ProduceAsync(1);
        await using (var worker = _scene.Client.OpenWorker(Name))
        {
            var leased = await worker.ReceiveAsync(10, cancellationToken: Token);
            Assert.Equal("1", Value(Assert.Single(leased).Record));
            Assert.Equal(0, await _scene.AckAsync(1));
            Assert.Equal("", await _scene.ReceiveAsync("a"));
            await worker.ReleaseAsync(leased, cancellationToken: Token);
        }

        Assert.Equal(1, Assert.Single(await _scene["b"].ReceiveAsync(null, Token)).Offset.Value);
    }

    [Fact]
    public async Task Receive_AtTheLimit_FailsUntilAnAckOrATrim()
    {
        await _scene.CreateAsync(records: 5, "in.flight.max=2");
        Assert.Equal("0:a:1 1:a:1", await _scene.ReceiveAsync("a"));

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => _scene["a"].ReceiveAsync(null, Token));

        Assert.Equal(ErrorCode.TooManyPending, error.Code);
        Assert.Contains("the limit is 2", error.Message, StringComparison.Ordinal);
        await _scene.AckAsync(1);
        Assert.Equal("2:a:1", await _scene.ReceiveAsync("a"));
        await _scene.TrimAsync(1);
        Assert.Equal("3:a:1", await _scene.ReceiveAsync("a"));
        Assert.Equal("2:a:1 3:a:1", await _scene.ListAsync());
    }

    [Fact]
    public async Task Receive_WhilePaused_GetsNothingButClaimsAndAcksWork()
    {
        await _scene.CreateAsync(records: 2);
        await _scene.ReceiveAsync("a", 1);
        await Admin.PauseSubscriptionAsync(Name, Token);

        Assert.Equal("", await _scene.ReceiveAsync("a"));
        var waiting = _scene["a"].ReceiveAsync(null, Token);
        Assert.Equal("0:b:2", Text(await _scene["b"].ClaimAsync(Partition, Offsets(0), null, Token)));
        Assert.Equal(1, await _scene.AckAsync(0));

        await Admin.ResumeSubscriptionAsync(Name, Token);
        Assert.Equal("1:a:1", Text(await waiting));
    }

    [Fact]
    public async Task PurgeKeepsPendingRecords_AndASeekRemovesThem()
    {
        await _scene.CreateAsync(records: 4);
        await _scene.ReceiveAsync("a", 3);

        Assert.Equal(1, await Admin.Queues.PurgeAsync(Name, Token));
        Assert.Equal("0:a:1 1:a:1 2:a:1", await _scene.ListAsync());
        await Admin.SeekSubscriptionAsync(Name, StartPosition.AtOffset(2), null, Token);
        Assert.Equal("0:a:1 1:a:1", await _scene.ListAsync());
        await Admin.SeekSubscriptionAsync(Name, StartPosition.Latest, new() { SkipEarlier = true }, Token);
        Assert.Equal("", await _scene.ListAsync());
    }

    [Fact]
    public async Task PeekAndTrace_OfAPendingRecord_ShowItsConsumers()
    {
        await _scene.CreateAsync(records: 1);
        await _scene.ReceiveAsync("a");
        await _scene["b"].ClaimAsync(Partition, Offsets(0), null, Token);

        var peeked = Assert.Single(await Admin.PeekAsync(Name, new() { State = WorkState.InFlight }, Token));
        await _scene.AckAsync(0);
        var events = await Admin.TraceRecordAsync(Name, 0, Offset.Zero, Token);

        Assert.Equal((2, null), (peeked.Deliveries, peeked.At));
        Assert.Equal(
            ["Appended ", "Leased a", "Leased b", "Acked b"],
            events.Select(static one => $"{one.Kind} {one.Worker}{one.Until}{(one.IsTooLate ? "late" : "")}"));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task CleanupAcked_DeletesUpToTheFirstPendingRecord()
    {
        await _scene.CreateAsync(records: 3, topicSetting: "cleanup=acked");
        await _scene.ReceiveAsync("a");

        await _scene.AckAsync(0, 2);

        await TestQueue.UntilAsync(async () =>
            (await Admin.TrimTopicAsync(Name, StartPosition.Earliest, null, Token))[0].Offset > Offset.Zero);
        Assert.Equal("1:a:2", Text(await _scene["a"].ReadPendingAsync(Partition, Offset.Zero, 10, Token)));
    }

    [Fact]
    public async Task Receive_OverTransactions_SkipsMarkersAndAbortedRecords()
    {
        await _scene.CreateAsync(records: 0);
        await using var producer = _scene.Client.CreateTransactionalProducer(Name);
        foreach (var offset in new[] { 0, 2 })
        {
            await using var transaction = await producer.BeginTransactionAsync(Token);
            await transaction.ProduceAsync(new(Name, Encoding.UTF8.GetBytes($"{offset}")), Token);
            await (offset == 0 ? transaction.AbortAsync(Token) : transaction.CommitAsync(Token));
        }

        Assert.Equal("2:a:1", Text(await _scene["a"].ReceiveAsync(null, Token)));

        var forced = await _scene["b"].ClaimAsync(Partition, Offsets(0, 1, 3), new() { Force = true }, Token);
        Assert.Equal(("", "2:a:1", 0), (Text(forced), await _scene.ListAsync(), (await _scene.DescribeAsync()).Lag));
    }

    [Fact]
    public async Task Receive_OfExpiredAndDelayedRecords_DeliversNeither()
    {
        await _scene.CreateAsync(records: 0);
        await _scene.ProduceAsync(1, static record => record with { ExpireAt = DateTimeOffset.UnixEpoch.AddDays(1) });
        await _scene.ProduceAsync(1, static record => record with { DeliverAfter = Hour });
        await _scene.ProduceAsync(1);

        Assert.Equal("2:a:1", Text(await _scene["a"].ReceiveAsync(null, Token)));

        await TestQueue.UntilAsync(async () => await _scene.ListAsync() == "2:a:1");
        Assert.Equal("", await _scene.ReceiveAsync("a"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task HiddenRecords_InAPlainOrSortedQueue_AreSkippedOrGone(byte priority)
    {
        await _scene.CreateAsync(records: 0);
        await _scene.ProduceAsync(8, record => record with { Priority = priority });
        Assert.Equal("0:a:1", Text(await _scene["a"].ReceiveAsync(new() { RecordsMax = 1 }, Token)));
        var log = _scene.Client.GetLog(Name);
        var ids = await log.GetIdsAsync([0, 1, 2, 3, 5, 7], Token);
        await log.HideAsync([.. ids.Select(static id => id!.Value)], Token);

        Assert.Equal(2, (await _scene.DescribeAsync()).Lag);
        Assert.Equal("4:a:1 6:a:1", await _scene.ReceiveAsync("a", 2));
        Assert.Equal("", await _scene.ReceiveAsync("a"));

        Assert.Equal("0:a:1:gone 4:a:1 6:a:1", await _scene.ListAsync());
        Assert.Empty(await _scene["b"].ClaimAsync(Partition, Offsets(0, 1), new() { Force = true }, Token));
        Assert.Equal(new QueueDepth(0, 0, 0, 2, 0), await Admin.Queues.CountAsync(Name, Token));
    }

    [Fact]
    public async Task Receive_WithKeyOrder_IsRefused()
    {
        await _scene.CreateAsync(records: 0, "order=key");

        await FailsAsync(ErrorCode.InvalidArgument, () => _scene.ReceiveAsync("a"));
    }
}
