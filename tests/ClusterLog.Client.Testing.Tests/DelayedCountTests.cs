namespace ClusterLog.Client.Testing.Tests;

/// <summary>Counts of delayed records in a queue that no worker has opened, with real brokers.</summary>
public sealed class DelayedCountTests
{
    private const int Records = 100;
    private const int Delayed = Records / 4;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task List_WithoutWorkers_CountsDelayedRecords_AlsoAfterARestart()
    {
        var options = new TestClusterOptions { Topics = ["orders"] };
        await using var cluster = await TestCluster.StartAsync(options, Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateSubscriptionAsync("work", "orders", cancellationToken: Cancelled);
        await using (var producer = client.CreateProducer())
        {
            var records = Enumerable.Range(0, Records).Select(static i => new ProducerRecord("orders", new byte[1])
            {
                DeliverAfter = i < Delayed ? TimeSpan.FromDays(1) : null,
            });
            await Task.WhenAll(records.Select(async record => await producer.ProduceAsync(record, Cancelled)));
        }

        await AssertListedAsync(client);
        await cluster.StopBrokerAsync();
        await cluster.StartBrokerAsync(cancellationToken: Cancelled);
        await AssertListedAsync(client);
    }

    [Fact]
    public async Task List_WithAFilter_SkipsNoRecord_AndMarksItsCount()
    {
        var options = new TestClusterOptions { Topics = ["orders"] };
        await using var cluster = await TestCluster.StartAsync(options, Cancelled);
        await using var client = cluster.CreateClient();
        var settings = new Dictionary<string, string> { ["filter"] = "region = 'eu'" };
        await client.Admin.CreateSubscriptionAsync("work", "orders", new() { Settings = settings }, Cancelled);
        await using var producer = client.CreateProducer();
        var record = new ProducerRecord("orders", new byte[1]) { DeliverAfter = TimeSpan.FromDays(1) };
        await producer.ProduceAsync(record, Cancelled);

        var depth = Assert.Single(await client.Admin.Queues.ListAsync(Cancelled)).Depth;
        Assert.Equal((1, 0, 1), (depth.Ready, depth.Delayed, depth.Uninspected));
    }

    /// <summary>A count may be incomplete while the leader reads, but then it must say so.</summary>
    private static async Task AssertListedAsync(ClusterLogClient client)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        timeout.CancelAfter(TimeSpan.FromSeconds(30));
        QueueSummary queue;
        do
        {
            queue = Assert.Single(await client.Admin.Queues.ListAsync(timeout.Token));
        }
        while (queue.Unanswered.Count > 0 || queue.Depth.Uninspected > 0);

        Assert.Equal((Records - Delayed, Delayed), (queue.Depth.Ready, queue.Depth.Delayed));
    }
}
