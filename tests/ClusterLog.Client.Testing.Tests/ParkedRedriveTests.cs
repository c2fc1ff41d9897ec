using System.Text;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Testing.Tests;

/// <summary>Redrives into a queue that is full of records which wait behind a parked key.</summary>
[Trait("Category", "Sweep")]
public sealed class ParkedRedriveTests
{
    private const int TimeoutMs = 180_000;

    private static readonly (bool IsOfTopic, string Settings)[] Limits =
    [
        (true, "depth.age=1s"),
        (false, "depth.records=2"),
        (false, "depth.records=2 overflow=drop-oldest"),
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_NoRoomForCopies_ReleasesTheKeysAndDeliversEveryRecord()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Token);
        await using var client = cluster.CreateClient(
            static options => options.RequestTimeout = TimeSpan.FromSeconds(10));

        // Side by side, because each first waits for a request timeout.
        var plain = Task.WhenAll(Limits.Select((limit, i) => RedriveAsync(client, $"plain{i}", limit, copies: false)));
        var copied = Task.WhenAll(Limits.Select((limit, i) => RedriveAsync(client, $"copied{i}", limit, copies: true)));

        Assert.All(await plain, static received => Assert.Equal("parked second third deleted", received));
        Assert.All(await copied, static received => Assert.Equal("second third deleted parked", received));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_NoWorkerMakesRoomAfterTheRelease_KeepsTheLettersAndSaysThatItChangedSomething()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Token);
        await using var client = cluster.CreateClient();
        await CreateWithParkedKeyAsync(client, "idle");
        await client.Admin.AlterSubscriptionAsync("idle", Parse("depth.records=2"), Token);
        await using var impatient = cluster.CreateClient(
            static options => options.RequestTimeout = TimeSpan.FromSeconds(5));
        var options = new RedriveOptions { Copies = true, Where = static _ => true };

        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => impatient.Admin.RedriveAsync("idle", options, Token));

        Assert.Equal((ErrorCode.QueueFull, true), (error.Code, error.IsOutcomeUnknown));
        Assert.Equal(2, await client.Admin.ReadDeadLettersAsync("idle", Token).CountAsync(Token));
    }

    /// <returns>The values in the order of their deliveries.</returns>
    private static async Task<string> RedriveAsync(
        ClusterLogClient client, string name, (bool IsOfTopic, string Settings) limit, bool copies)
    {
        await CreateWithParkedKeyAsync(client, name);
        if (limit.IsOfTopic)
        {
            await client.Admin.AlterTopicAsync(name, Parse(limit.Settings), Token);
            await using var producer = client.CreateProducer(new() { DeliveryTimeout = TimeSpan.FromSeconds(1) });
            await UntilAsync(
                async () => await Record.ExceptionAsync(() => producer.ProduceAsync(Probe(name), Token)),
                static error => error is ClusterLogException { Code: ErrorCode.QueueFull });
        }
        else
        {
            await client.Admin.AlterSubscriptionAsync(name, Parse(limit.Settings), Token);
        }

        // A delegate keeps the run in this process. At this rate a batch has one letter, so the first needs a copy.
        var options = new RedriveOptions { Copies = copies, Rate = 10, Where = static _ => true };
        var redrive = client.Admin.RedriveAsync(name, options, Token);
        await using var worker = client.OpenWorker(name);
        List<string> received = [];
        while (received.Count < 4 && !redrive.IsFaulted)
        {
            var records = await worker.ReceiveAsync(1, TimeSpan.FromSeconds(1), Token);
            await worker.AckAsync(records, Token);
            received.AddRange(records
                .Select(static task => Encoding.UTF8.GetString(task.Record.Value!.Value.Span))
                .Where(static value => value != "probe"));
        }

        Assert.Equal(new RedriveResult(2, 0), await redrive);
        Assert.Empty(await client.Admin.ReadDeadLettersAsync(name, Token).ToListAsync(Token));
        return string.Join(' ', received);
    }

    /// <summary>Leaves two letters. The first one's original is deleted, and the other's blocks two records.</summary>
    private static async Task CreateWithParkedKeyAsync(ClusterLogClient client, string name)
    {
        var topic = new CreateTopicOptions { Partitions = 1, Config = Parse("cleanup=acked") };
        await client.Admin.CreateTopicAsync(name, topic, Token);
        await client.Admin.CreateSubscriptionAsync(
            name, name, new() { Settings = Parse("order=key dead.keys=park") }, Token);
        await using var producer = client.CreateProducer();
        await using var worker = client.OpenWorker(name);

        await producer.ProduceAsync(new ProducerRecord(name, "deleted"u8.ToArray()), Token);
        await worker.RejectAsync(await worker.ReceiveAsync(1, TimeSpan.FromMinutes(2), Token), "no", Token);
        await UntilAsync(
            () => client.Admin.DescribeTopicAsync(name, Token),
            static described => described.Partitions[0].EarliestOffset?.Value > 0);

        await ProduceKeyedAsync("parked");
        await worker.RejectAsync(await worker.ReceiveAsync(1, TimeSpan.FromMinutes(2), Token), "no", Token);
        await ProduceKeyedAsync("second");
        await ProduceKeyedAsync("third");
        await UntilAsync(
            () => client.Admin.DescribeSubscriptionAsync(name, Token),
            static queue => queue.Partitions is [{ Parked: 1, Ready: 2 }]);

        async Task ProduceKeyedAsync(string value) => await producer.ProduceAsync(
            new ProducerRecord(name, Encoding.UTF8.GetBytes(value)) { Key = "k"u8.ToArray() }, Token);
    }

    private static ProducerRecord Probe(string topic) => new(topic, "probe"u8.ToArray());

    private static async Task UntilAsync<T>(Func<Task<T>> read, Func<T, bool> condition)
    {
        while (!condition(await read()))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, Token);
        }
    }

    private static Dictionary<string, string> Parse(string settings) => settings
        .Split(' ')
        .Select(static setting => setting.Split('=', 2))
        .ToDictionary(static parts => parts[0], static parts => parts[1]);
}
