using System.Collections.Concurrent;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Testing.Tests;

/// <summary>Workers, retries and dead letters, with real brokers.</summary>
public sealed class QueuesTests
{
    private const int Count = 300;

    private static readonly Dictionary<string, string> Quick = new()
    {
        [SubscriptionSetting.FailuresMax] = "3",
        [SubscriptionSetting.Backoff] = "10ms",
        [SubscriptionSetting.BackoffMax] = "20ms",
    };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Work_SomeTasksAlwaysFail_DoesTheOthersOnceAndRedrivesThoseOnceTheyCanBeDone()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["tasks"], PartitionsDefault = 3 }, Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateSubscriptionAsync("work", "tasks", new SubscriptionOptions { Settings = Quick }, Cancelled);
        await ProduceAsync(client);

        var done = new ConcurrentQueue<int>();
        await WorkUntilAsync(
            client,
            task => (Number(task) % 50 == 0) ? throw new FormatException($"task {Number(task)}") : Done(done, task),
            async () => done.Count == Count - 6 && (await PeekAsync(client)).Count == 6);
        Assert.Equal(Enumerable.Range(0, Count).Where(static number => number % 50 != 0), done.Order());
        var letters = await PeekAsync(client);
        Assert.Equal([0, 50, 100, 150, 200, 250], letters.Select(Number).Order());
        Assert.All(letters, static letter => Assert.Equal(
            ($"FormatException: task {Number(letter)}", "3"),
            (letter.GetHeader("clusterlog.failed.reason"), letter.GetHeader("clusterlog.failed.failures"))));

        Assert.Equal(new RedriveResult(6, 0), await client.Admin.RedriveAsync("work", cancellationToken: Cancelled));
        Assert.Empty(await PeekAsync(client));
        await WorkUntilAsync(client, task => Done(done, task), () => Task.FromResult(done.Count == Count));
        Assert.Equal(Enumerable.Range(0, Count), done.Order());
        await EventuallyAsync(async () => (await client.Admin.DescribeSubscriptionAsync("work", Cancelled)).Partitions
            .All(static one => one.LowWatermark == one.HighWatermark));
    }

    [Fact]
    public async Task Work_BrokersAreKilledMeanwhile_DoesEachTask()
    {
        await using var cluster = await TestCluster.StartAsync(
            new TestClusterOptions { Brokers = 3, Topics = ["tasks"], PartitionsDefault = 3 }, Cancelled);
        await using var client = cluster.CreateClient();
        var settings = new Dictionary<string, string>(Quick) { [SubscriptionSetting.Lease] = "2s" };
        await client.Admin.CreateSubscriptionAsync("work", "tasks", new SubscriptionOptions { Settings = settings }, Cancelled);
        await ProduceAsync(client);

        var done = new ConcurrentQueue<int>();
        var isHalfDone = new TaskCompletionSource();
        var working = WorkUntilAsync(
            client,
            task =>
            {
                if (done.Count == Count / 2)
                {
                    isHalfDone.TrySetResult();
                }

                return Done(done, task);
            },
            () => Task.FromResult(done.Distinct().Count() == Count));
        await isHalfDone.Task.WaitAsync(Cancelled);
        await cluster.KillBrokerAsync(2);
        await working;
        Assert.Equal(Enumerable.Range(0, Count), done.Distinct().Order());
    }

    [Fact]
    public async Task Purge_DeadLetters_GivesThemUp()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["tasks"] }, Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateSubscriptionAsync("work", "tasks", cancellationToken: Cancelled);
        await ProduceAsync(client);
        await using (var worker = client.OpenWorker("work"))
        {
            await worker.RejectAsync(await worker.ReceiveAsync(5, cancellationToken: Cancelled), "no", Cancelled);
        }

        await EventuallyAsync(async () => (await PeekAsync(client)).Count == 5);
        Assert.Equal([new DeadLetterSummary("work", "work.dead", 5)], await client.Admin.ListDeadLettersAsync(Cancelled));
        Assert.Equal(5, await client.Admin.PurgeDeadLettersAsync("work", Cancelled));
        Assert.Equal([new DeadLetterSummary("work", "work.dead", 0)], await client.Admin.ListDeadLettersAsync(Cancelled));
        Assert.Empty(await PeekAsync(client));
    }

    [Fact]
    public async Task Letter_OfARecordThatFailedForSeveralReasons_TellsThemAll()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["payments"] }, Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateSubscriptionAsync("work", "payments", cancellationToken: Cancelled);
        await using var producer = client.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord("payments", null), Cancelled);
        await using var worker = client.OpenWorker("work");
        foreach (var reason in (string[])["no route", "busy", "no route", "busy", "no card"])
        {
            await worker.FailAsync(await worker.ReceiveAsync(1, cancellationToken: Cancelled), reason, TimeSpan.Zero, Cancelled);
        }

        await EventuallyAsync(async () => (await PeekAsync(client)).Count == 1);
        var letter = (await PeekAsync(client))[0];
        Assert.Equal("no card", letter.GetHeader("clusterlog.failed.reason"));
        Assert.Equal("no route\nbusy\nno card", letter.GetHeader("clusterlog.failed.reasons"));
    }

    [Theory]
    [InlineData(false, "1h", 0, "invoice-1")]
    [InlineData(true, "0", 1, "invoice-1")]
    [InlineData(true, "1h", 1, null)]
    public async Task Redrive_OfARecordWithAMessageId_KeepsItUnlessItWouldBeADuplicate(bool copies, string window, long offset, string? id)
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Cancelled);
        await using var client = cluster.CreateClient();
        var config = new Dictionary<string, string> { [TopicSetting.DeduplicationWindow] = window };
        await client.Admin.CreateTopicAsync("payments", new CreateTopicOptions { Partitions = 1, Config = config }, Cancelled);
        await client.Admin.CreateSubscriptionAsync("work", "payments", cancellationToken: Cancelled);
        await using var producer = client.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord("payments", null) { MessageId = "invoice-1" }, Cancelled);
        await using var worker = client.OpenWorker("work");
        await worker.RejectAsync(await worker.ReceiveAsync(1, cancellationToken: Cancelled), "no", Cancelled);
        await EventuallyAsync(async () => (await PeekAsync(client)).Count == 1);
        Assert.Equal("invoice-1", (await PeekAsync(client))[0].GetHeader("clusterlog.failed.message.id"));

        await client.Admin.RedriveAsync("work", new RedriveOptions { Copies = copies }, Cancelled);
        var again = Assert.Single(await worker.ReceiveAsync(1, cancellationToken: Cancelled)).Record;
        Assert.Equal((offset, id), (again.Offset.Value, again.MessageId));
    }

    private static async Task ProduceAsync(ClusterLogClient client)
    {
        await using var producer = client.CreateProducer();
        for (var i = 0; i < Count; i++)
        {
            var value = BitConverter.GetBytes(i);
            await producer.EnqueueAsync(new ProducerRecord("tasks", value) { Partition = null, Key = value }, cancellationToken: Cancelled);
        }

        await producer.FlushAsync(Cancelled);
    }

    private static async Task WorkUntilAsync(ClusterLogClient client, Func<LeasedRecord, Task> handle, Func<Task<bool>> condition)
    {
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        var working = client.WorkAsync("work", (task, _) => handle(task), new WorkerOptions { Workers = 8 }, stopping.Token);
        await EventuallyAsync(async () => working.IsCompleted || await condition());
        await stopping.CancelAsync();
        await working;
    }

    private static async Task EventuallyAsync(Func<Task<bool>> condition)
    {
        while (!await condition())
        {
            await Task.Delay(20, Cancelled);
        }
    }

    private static async Task<List<ConsumedRecord>> PeekAsync(ClusterLogClient client)
    {
        var letters = new List<ConsumedRecord>();
        await foreach (var letter in client.Admin.ReadDeadLettersAsync("work", Cancelled))
        {
            letters.Add(letter);
        }

        return letters;
    }

    private static Task Done(ConcurrentQueue<int> done, LeasedRecord task)
    {
        done.Enqueue(Number(task));
        return Task.CompletedTask;
    }

    private static int Number(LeasedRecord task) => Number(task.Record);

    private static int Number(ConsumedRecord record) => BitConverter.ToInt32(record.Value!.Value.Span);
}
