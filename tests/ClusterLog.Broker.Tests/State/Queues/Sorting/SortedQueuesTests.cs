using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using RecordHeader = ClusterLog.Protocol.Batches.RecordHeader;

namespace ClusterLog.Broker.Tests.State.Queues.Sorting;

/// <summary>Workers of subscriptions whose records do not go by their offsets alone, over real connections.</summary>
[Trait("Category", "Sweep")]
public sealed class SortedQueuesTests(DefaultBroker broker) : IClassFixture<DefaultBroker>
{
    /// <summary>A wait that no test sits out.</summary>
    private const int LongMs = 30_000;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task DelayedRecord_ComesToWhoWaits_WhenItIsDue()
    {
        await using var worker = await OpenAsync("delays");
        var dueAt = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() + 300;
        await worker.ProduceAsync(
            "delays",
            0,
            Batch(("much later", new(0, dueAt + 3_600_000, "")), ("now", default), ("later", new(0, dueAt, ""))));
        Assert.Equal(["now"], (await ReceiveAsync(worker, "delays")).Values());
        Assert.Equal(["later"], (await ReceiveAsync(worker, "delays")).Values());
        Assert.True(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() >= dueAt);

        var described = await worker.AskAsync<DescribeSubscriptionsRequest, DescribeSubscriptionsResponse>(new(["delays"]));
        var queue = Assert.Single(Assert.Single(described.Subscriptions).Partitions);
        Assert.Equal((2, 1, 1), (queue.Leased, queue.Aside, queue.Delayed));
    }

    [Fact]
    public async Task UrgentRecord_OvertakesManyOthers()
    {
        const int Others = 50_000;
        await using var worker = await OpenAsync("urgent");
        for (var i = 0; i < Others; i += 1_000)
        {
            await worker.ProduceAsync("urgent", 0, RawFrames.Batch([.. Enumerable.Repeat("other", 1_000)]));
        }

        await ReceiveAsync(worker, "urgent");
        await worker.ProduceAsync("urgent", 0, Batch(("urgent", new DeliveryAttributes(9, 0, ""))));
        var overtaken = Others;
        while (!(await ReceiveAsync(worker, "urgent")).Values().Contains("urgent"))
        {
            overtaken--;
        }

        Assert.InRange(overtaken, Others / 2, Others);
    }

    [Fact]
    public async Task Records_WithoutTheRightKeysAndHeaders_AreLeftOut()
    {
        await using var worker = await OpenAsync("filters", ("routing.keys", "mail.#"), ("filter", "tenant = '7'"));
        using var builder = new RecordBatchBuilder();
        foreach (var (value, key, tenant) in new[] { ("a", "sms", "7"), ("b", "mail.new", "8"), ("c", "mail.new", "7"), ("d", "mail", "7") })
        {
            RecordHeader[] headers = [new("tenant", Encoding.UTF8.GetBytes(tenant))];
            builder.Append(1, null, Encoding.UTF8.GetBytes(value), headers, new DeliveryAttributes(0, 0, key));
        }

        await worker.ProduceAsync("filters", 0, builder.Build(-1, -1, -1).ToArray());
        var received = await worker.ReceiveAsync(RawWorker.Receive("filters", "filters", records: 10, waitMs: LongMs));
        Assert.Equal(["c", "d"], received.Values());
    }

    [Fact]
    public async Task Workers_OfRecordsWithKeys_KeepTheirOrder()
    {
        const int Records = 500;
        await using var _ = await OpenAsync("keys", ("order", "key"), ("backoff", "1ms"));
        await using var client = broker.Cluster.CreateClient();
        await ProduceAsync(client, "keys", Records);
        await WorkInOrderAsync(client, "keys", Records);
    }

    [Fact]
    public async Task Workers_WhileLeadersChange_KeepTheOrderOfKeys()
    {
        const int Records = 300;
        await using var cluster = await TestCluster.StartAsync(3, Cancelled);
        await cluster.CreateTopicAsync("keys", partitions: 1, replicas: 3, Cancelled);
        await using (var first = await cluster.OpenLeaderAsync("keys", 0, Cancelled))
        {
            await first.SubscribeAsync("keys", "keys", ("order", "key"), ("backoff", "1ms"), ("lease", "2s"), ("failures.max", "0"));
        }

        await using var client = cluster.CreateClient();
        await ProduceAsync(client, "keys", Records);
        var restarted = 0;
        await WorkInOrderAsync(client, "keys", Records, async done =>
        {
            if (done > Records / 3 && Interlocked.Exchange(ref restarted, 1) == 0)
            {
                var leader = (await cluster.LeaderOfAsync("keys", 0, Cancelled)).Options.BrokerId;
                await cluster.StopBrokerAsync(leader, abruptly: true);
                await cluster.StartBrokerAsync(leader, Cancelled);
            }
        });
        Assert.Equal(1, restarted);
    }

    /// <summary>Records with the values 0, 1, ... and of seven keys.</summary>
    private static async Task ProduceAsync(ClusterLogClient client, string topic, int records)
    {
        await using var producer = client.CreateProducer();
        for (var i = 0; i < records; i++)
        {
            var record = new ProducerRecord(topic, Encoding.UTF8.GetBytes($"{i}")) { Key = Encoding.UTF8.GetBytes($"{i % 7}") };
            await producer.EnqueueAsync(record, static report => Assert.Null(report.Error), Cancelled);
        }

        await producer.FlushAsync(Cancelled);
    }

    /// <summary>Works through records by many handlers, of which some fail at first.</summary>
    private static async Task WorkInOrderAsync(ClusterLogClient client, string subscription, int records, Func<int, Task>? onDone = null)
    {
        var busy = new ConcurrentDictionary<int, int>();
        var done = new ConcurrentDictionary<int, int>();
        var disorder = new ConcurrentQueue<string>();
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        await client.WorkAsync(
            subscription,
            async (task, _) =>
            {
                var number = int.Parse(task.Record.Value!.Value.Span, CultureInfo.InvariantCulture);
                if (!busy.TryAdd(number % 7, number) || (number >= 7 && !done.ContainsKey(number - 7)))
                {
                    disorder.Enqueue($"{number} beside {busy.GetValueOrDefault(number % 7, -1)}");
                }

                await Task.Yield();
                busy.TryRemove(number % 7, out var _);
                if (task.Deliveries == 1 && number % 11 == 0)
                {
                    throw new FormatException("not yet");
                }

                done.TryAdd(number, number);
                await (onDone?.Invoke(done.Count) ?? Task.CompletedTask);
                if (done.Count == records)
                {
                    await stopping.CancelAsync();
                }
            },
            new WorkerOptions { Workers = 16 },
            stopping.Token);
        Assert.Empty(disorder);
        Assert.Equal(records, done.Count);
    }

    private static byte[] Batch(params (string Value, DeliveryAttributes Delivery)[] records)
    {
        using var builder = new RecordBatchBuilder();
        foreach (var (value, delivery) in records)
        {
            builder.Append(1, null, Encoding.UTF8.GetBytes(value), delivery: delivery);
        }

        return builder.Build(-1, -1, -1).ToArray();
    }

    private static Task<ReceiveResponse> ReceiveAsync(RawClient worker, string name) =>
        worker.ReceiveAsync(RawWorker.Receive(name, name, waitMs: LongMs));

    private async Task<RawClient> OpenAsync(string name, params (string Name, string Value)[] settings)
    {
        await broker.Cluster.CreateTopicAsync(name, partitions: 1, replicas: 1, Cancelled);
        var client = await broker.Cluster.OpenRawAsync(1, Cancelled);
        await client.SubscribeAsync(name, name, settings);
        return client;
    }
}
