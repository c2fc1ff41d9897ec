using System.Globalization;
using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Tests.Queues;

/// <summary>Dead letters that are read, worked on again, and given up.</summary>
public sealed class DeadLetterQueueTests : QueueTest
{
    private const int HangsAfterMs = 60_000;

    private readonly FakePartition _letters;

    public DeadLetterQueueTests() => _letters = Cluster.AddTopic("s.dead")[0];

    private FakeQueue Left => Cluster.Subscriptions["s.redrive"].Queue();

    [Fact]
    public async Task Read_BeforeAnyRedrive_GivesAllLettersOfTheSubscriptionAndMakesNothing()
    {
        await DieAsync(3);
        await DieAsync(1, "another");
        Assert.Equal(["0", "1", "2"], await ReadAsync());
        Assert.Equal(["s"], Cluster.Subscriptions.Keys);
    }

    [Fact]
    public async Task Redrive_AllLetters_HasTheOriginalsComeAgainAndLeavesNone()
    {
        await DieAsync(3);
        await DieAsync(1, "another");
        Assert.Equal(new RedriveResult(3, 0), await Client.Admin.RedriveAsync("s", cancellationToken: Cancelled));
        Assert.Equal([0L, 1, 2], Subscription.Queue().Outstanding.Where(static one => one.Value.IsReady).Select(static one => one.Key));
        Assert.Empty(await ReadAsync());
        Assert.Equal(new RedriveResult(0, 0), await Client.Admin.RedriveAsync("s", cancellationToken: Cancelled));
    }

    [Fact]
    public async Task Redrive_SomeByTheirHeaders_LeavesTheOthersInOrder()
    {
        await DieAsync(7);
        var options = new RedriveOptions { Where = static letter => letter.GetHeader("kind") == "odd", RecordsMax = 2 };
        Assert.Equal(new RedriveResult(2, 0), await Client.Admin.RedriveAsync("s", options, Cancelled));
        Assert.Equal([1L, 3], Subscription.Queue().Outstanding.Keys);
        Assert.Equal(["0", "2", "4", "5", "6"], await ReadAsync());
        Assert.Equal(["0", "2", "4", "5", "6"], await ReadAsync());
    }

    [Fact]
    public async Task Redrive_OriginalsAreGone_KeepsTheirLettersUntilCopiesAreWanted()
    {
        await DieAsync(3);
        Topic[0].LogStart = 2;
        Assert.Equal(new RedriveResult(1, 2), await Client.Admin.RedriveAsync("s", cancellationToken: Cancelled));
        var copies = new RedriveOptions { Copies = true };
        Assert.Equal(new RedriveResult(2, 0), await Client.Admin.RedriveAsync("s", copies, Cancelled));
        var produced = await Text.ReadAsync(Client, new ConsumeOptions { Topic = "t", Partitions = [0], UntilEnd = true, From = StartPosition.AtOffset(3) });
        Assert.Equal(["0", "1"], produced.Select(Text.Value));
        Assert.Equal(["kind", "clusterlog.outbox.id"], produced[0].Headers.Select(static header => header.Name));
        Assert.Equal((7, null, "orders.eu"), (produced[0].Priority, produced[0].DeliverAt, produced[0].RoutingKey));
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Redrive_APartitionIsGone_KeepsItsLettersAndGoesOn()
    {
        await DieAsync(1, partition: Partitions);
        await DieAsync(2);
        Assert.Equal(new RedriveResult(2, 1), await Client.Admin.RedriveAsync("s", cancellationToken: Cancelled));
        Assert.Equal(1, await Client.Admin.PurgeDeadLettersAsync("s", Cancelled));
    }

    [Fact]
    public async Task Redrive_CopiesWhosePartitionIsGone_GoToAnother()
    {
        await DieAsync(1, partition: Partitions);
        Assert.Equal(new RedriveResult(1, 0), await Client.Admin.RedriveAsync("s", new RedriveOptions { Copies = true }, Cancelled));
        Assert.Equal(2, Topic.Sum(static partition => partition.NextOffset));
    }

    [Fact]
    public async Task Redrive_WithARate_GoesOnUntilAllAreDone()
    {
        await DieAsync(30);
        var result = await Client.Admin.RedriveAsync("s", new RedriveOptions { Rate = 2_000 }, Cancelled);
        Assert.Equal(30, result.Redriven);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Redrive_LettersComeMeanwhile_LeavesThem()
    {
        await DieAsync(2);
        var (begun, gate) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource());
        Subscription.SettleGate = gate.Task;
        var redriving = Client.Admin.RedriveAsync("s", new RedriveOptions { Where = NoteBegun }, Cancelled);
        await begun.Task;
        await DieAsync(1);
        gate.SetResult();
        Assert.Equal(new RedriveResult(2, 0), await redriving);
        Assert.Equal(["2"], await ReadAsync());

        bool NoteBegun(ConsumedRecord letter)
        {
            begun.TrySetResult();
            return true;
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Redrive_CancelledInABatch_FinishesOnlyThatBatch(bool copies)
    {
        await DieAsync(5);
        using var cancel = new CancellationTokenSource();
        var options = new RedriveOptions { Copies = copies, Rate = 20, Where = _ => { cancel.Cancel(); return true; } };
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Client.Admin.RedriveAsync("s", options, cancel.Token));
        Assert.Equal(2, copies ? Topic[0].NextOffset - 5 : Subscription.Queue().Outstanding.Count);
        Assert.Equal(["2", "3", "4"], await ReadAsync());
    }

    [Fact]
    public async Task Purge_SomeLetters_GivesThemUpAndRedeliversNothing()
    {
        await DieAsync(4);
        Assert.Equal(4, await Client.Admin.PurgeDeadLettersAsync("s", Cancelled));
        Assert.Equal(4, Left.Acked.Count);
        Assert.Empty(Subscription.Queue().Outstanding);
        Assert.Empty(await ReadAsync());
    }

    [Fact]
    public async Task Purge_OfParkedRecords_FreesTheirKeys()
    {
        await DieAsync(4);
        Subscription.Queue().Parked.UnionWith([0, 1, 3, 9]);
        Assert.Equal(4, await Client.Admin.PurgeDeadLettersAsync("s", Cancelled));
        Assert.Equal([9L], Subscription.Queue().Parked);
        Assert.Equal(4, Left.Acked.Count);
    }

    [Fact]
    public async Task Purge_WithABrokerThatParksNothing_GivesTheLettersUp()
    {
        await DieAsync(2);
        Subscription.Queue().IsOld = true;
        Assert.Equal(2, await Client.Admin.PurgeDeadLettersAsync("s", Cancelled));
        Assert.Empty(await ReadAsync());
    }

    [Fact]
    public async Task Redrive_CopiesOfParkedRecords_DoesNotLeaveThoseInTheirWay()
    {
        await DieAsync(2);
        Subscription.Queue().Parked.UnionWith([0, 1]);
        Assert.Equal(2, (await Client.Admin.RedriveAsync("s", new RedriveOptions { Copies = true }, Cancelled)).Redriven);
        Assert.Empty(Subscription.Queue().Parked);
    }

    [Fact]
    public async Task Redrive_SubscriptionWithoutDeadLetters_SaysSo()
    {
        var settings = new Dictionary<string, string> { [SubscriptionSetting.FailuresMax] = "0", [SubscriptionSetting.DeadLetterTopic] = "none" };
        await Client.Admin.CreateSubscriptionAsync("forever", "t", new SubscriptionOptions { Settings = settings }, Cancelled);
        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => Client.Admin.RedriveAsync("forever", cancellationToken: Cancelled));
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
    }

    /// <summary>The next records of partition 0 are produced, handed out, and die. Their letters may name another partition.</summary>
    private async Task DieAsync(int count, string subscription = "s", int partition = 0)
    {
        var first = (int)Topic[0].NextOffset;
        await ProduceAsync(count, first, partitions: 1);
        Subscription.Queue().Next = first + count;
        await using var producer = Client.CreateProducer();
        for (var offset = first; offset < first + count; offset++)
        {
            var letter = Text.Record($"{offset}", topic: "s.dead") with
            {
                Priority = 7,
                DeliverAt = DateTimeOffset.UnixEpoch.AddDays(1),
                RoutingKey = "orders.eu",
                Headers =
                [
                    RecordHeader.Text("kind", offset % 2 == 0 ? "even" : "odd"),
                    RecordHeader.Text("clusterlog.failed.topic", "t"),
                    RecordHeader.Text("clusterlog.failed.partition", partition.ToString(CultureInfo.InvariantCulture)),
                    RecordHeader.Text("clusterlog.failed.offset", offset.ToString(CultureInfo.InvariantCulture)),
                    RecordHeader.Text("clusterlog.failed.subscription", subscription),
                ],
            };
            await producer.ProduceAsync(letter, Cancelled);
        }

        Assert.Equal(_letters.NextOffset, Topic[0].NextOffset);
    }

    private async Task<List<string?>> ReadAsync()
    {
        var letters = new List<string?>();
        await foreach (var letter in Client.Admin.ReadDeadLettersAsync("s", Cancelled))
        {
            letters.Add(Text.Value(letter));
        }

        return letters;
    }
}
