using System.Text;

namespace ClusterLog.Client.Testing.Tests;

/// <summary>Delays, priorities, keys and filters as users meet them, with a real broker.</summary>
public sealed class SortedQueuesTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task DeadRecord_ThatIsParked_HoldsBackItsKeyUntilItIsRedrivenOrPurged()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["orders"] }, Cancelled);
        await using var client = await SubscribeAsync(cluster, ("order", "key"), ("dead.keys", "park"), ("failures.max", "1"));
        await ProduceAsync(client, Record("a1", "a"), Record("a2", "a"), Record("b1", "b"));
        await using var worker = client.OpenWorker("work");
        Assert.Equal(["a1", "b1"], await RejectFirstAsync(worker));
        await AwaitAsync(client, static one => one.Parked == 1);
        Assert.Empty(await worker.ReceiveAsync(10, TimeSpan.Zero, Cancelled));

        Assert.Equal(new RedriveResult(1, 0), await client.Admin.RedriveAsync("work", cancellationToken: Cancelled));
        Assert.Equal(["a1"], await RejectFirstAsync(worker));
        await AwaitAsync(client, static one => one.Parked == 1);

        Assert.Equal(1, await client.Admin.PurgeDeadLettersAsync("work", Cancelled));
        Assert.Equal(["a2"], Values(await worker.ReceiveAsync(10, cancellationToken: Cancelled)));
        Assert.Equal(0, (await DescribeAsync(client)).Parked);
    }

    [Fact]
    public async Task KeyBatches_ReleasedAndAckedLate_KeepTheirOrder()
    {
        var options = new WorkerOptions { KeyBatches = true };
        await using var cluster = await TestCluster.StartAsync(new() { Topics = ["orders"] }, Cancelled);
        await using var client = await SubscribeAsync(cluster, ("order", "key"));
        await ProduceAsync(client, Record("a1", "a"), Record("a2", "a") with { Priority = 9 }, Record("a3", "a"));
        await using var worker = client.OpenWorker("work", options);
        await using var plain = client.OpenWorker("work");
        var batch = await worker.ReceiveAsync(10, cancellationToken: Cancelled);
        Assert.Equal(["a1", "a2", "a3"], Values(batch));

        await worker.ReleaseAsync([batch[0], batch[1]], cancellationToken: Cancelled);
        Assert.Empty(await plain.ReceiveAsync(10, TimeSpan.Zero, Cancelled));
        await worker.AckAsync([batch[0]], Cancelled);
        await worker.ReleaseAsync([batch[2]], cancellationToken: Cancelled);

        Assert.Equal(["a2"], Values(await plain.ReceiveAsync(10, cancellationToken: Cancelled)));
        await Assert.ThrowsAsync<LeaseLostException>(() => worker.AckAsync([batch[1]], Cancelled));
        Assert.Throws<ArgumentException>(() => client.OpenWorker("work", options with { Prefetch = 1 }));
        await Assert.ThrowsAsync<ArgumentException>(
            () => client.WorkAsync("work", static (_, _) => Task.CompletedTask, options, Cancelled));
    }

    [Fact]
    public async Task Key_OfProducersWithHashesAndWithout_IsTheSame()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["orders"] }, Cancelled);
        await using var client = await SubscribeAsync(cluster, ("order", "key"));
        await using var hashing = client.CreateProducer(new ProducerOptions { WriteKeyHashes = true });
        await ProduceAsync(client, Record("a1", "a"));
        await Task.WhenAll(hashing.ProduceAsync(Record("a2", "a"), Cancelled), hashing.ProduceAsync(Record("b1", "b"), Cancelled));
        await ProduceAsync(client, Record("b2", "b"));
        await using var worker = client.OpenWorker("work");
        var first = await worker.ReceiveAsync(10, cancellationToken: Cancelled);
        Assert.Equal(["a1", "b1"], Values(first));
        await worker.AckAsync(first, Cancelled);
        Assert.Equal(["a2", "b2"], Values(await worker.ReceiveAsync(10, cancellationToken: Cancelled)));
    }

    [Fact]
    public async Task Receive_ThatDoesNotWait_FindsWhatIsThere()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["orders"] }, Cancelled);
        await using var client = await SubscribeAsync(cluster);
        await ProduceAsync(
            client,
            Record("later") with { DeliverAfter = TimeSpan.FromDays(1) },
            Record("plain"),
            Record("urgent") with { Priority = 9, RoutingKey = "orders.eu" });
        await using (var worker = client.OpenWorker("work"))
        {
            var tasks = await worker.ReceiveAsync(10, TimeSpan.Zero, Cancelled);
            Assert.Equal(["urgent", "plain"], Values(tasks));
            await worker.RejectAsync(tasks, "no", Cancelled);
        }

        var progress = await AwaitAsync(client, static one => one.Dead == 0);
        Assert.Equal((1, 1, 0), (progress.Delayed, progress.Aside, progress.Ready));

        // The letters are as urgent as their records.
        Assert.Equal(new RedriveResult(2, 0), await client.Admin.RedriveAsync("work", cancellationToken: Cancelled));
    }

    [Fact]
    public async Task Redrive_OfLettersWithPriorities_ThatWereLookedAtBefore_GoesInTheirOrder()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["orders"] }, Cancelled);
        await using var client = await SubscribeAsync(cluster);
        await using var worker = client.OpenWorker("work");
        for (byte priority = 0; priority < 4; priority++)
        {
            await ProduceAsync(client, Record($"{priority}") with { Priority = priority });
            await RejectFirstAsync(worker);
        }

        await AwaitAsync(client, static one => one.Dead == 0);
        Assert.Equal(["0"], await RedriveOneAsync(static _ => true));
        Assert.Equal([1, 2, 3], await client.Admin.ReadDeadLettersAsync("work", Cancelled).Select(static one => (int)one.Priority).ToListAsync(Cancelled));
        Assert.Equal(["2"], await RedriveOneAsync(static letter => letter.Priority > 1));
        Assert.Equal(["1"], await RedriveOneAsync(static _ => true));

        async Task<string[]> RedriveOneAsync(Func<ConsumedRecord, bool> where)
        {
            await client.Admin.RedriveAsync("work", new RedriveOptions { RecordsMax = 1, Where = where }, Cancelled);
            return Values(await worker.ReceiveAsync(10, cancellationToken: Cancelled));
        }
    }

    private static async Task<ClusterLogClient> SubscribeAsync(TestCluster cluster, params (string Name, string Value)[] settings)
    {
        var client = cluster.CreateClient();
        var options = new SubscriptionOptions { Settings = settings.ToDictionary(static one => one.Name, static one => one.Value) };
        await client.Admin.CreateSubscriptionAsync("work", "orders", options, Cancelled);
        return client;
    }

    private static ProducerRecord Record(string value, string? key = null) =>
        new("orders", Encoding.UTF8.GetBytes(value)) { Key = key is null ? null : Encoding.UTF8.GetBytes(key) };

    private static async Task ProduceAsync(ClusterLogClient client, params ProducerRecord[] records)
    {
        await using var producer = client.CreateProducer();
        foreach (var record in records)
        {
            await producer.ProduceAsync(record, Cancelled);
        }
    }

    /// <summary>Receives what there is, rejects the first record, and is done with the others.</summary>
    private static async Task<string[]> RejectFirstAsync(Worker worker)
    {
        var tasks = await worker.ReceiveAsync(10, cancellationToken: Cancelled);
        await worker.RejectAsync([tasks[0]], "no", Cancelled);
        await worker.AckAsync([.. tasks.Skip(1)], Cancelled);
        return Values(tasks);
    }

    private static string[] Values(IEnumerable<LeasedRecord> tasks) =>
        [.. tasks.Select(static task => Encoding.UTF8.GetString(task.Record.Value!.Value.Span))];

    private static async Task<SubscriptionProgress> DescribeAsync(ClusterLogClient client) =>
        Assert.Single((await client.Admin.DescribeSubscriptionAsync("work", Cancelled)).Partitions);

    private static async Task<SubscriptionProgress> AwaitAsync(ClusterLogClient client, Func<SubscriptionProgress, bool> condition)
    {
        while (true)
        {
            var progress = await DescribeAsync(client);
            if (condition(progress))
            {
                return progress;
            }

            await Task.Delay(20, Cancelled);
        }
    }
}
