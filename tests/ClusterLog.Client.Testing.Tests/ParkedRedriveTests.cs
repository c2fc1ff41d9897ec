using System.Text;
using ClusterLog.Protocol;
using static ClusterLog.Client.Testing.Tests.RedriveJobTests;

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

    // A delegate keeps the run in this process. At this rate a batch has one letter, so the first needs a copy.
    private static readonly RedriveOptions OneByOne = new() { Rate = 10, Where = static _ => true };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_NoRoomForAnEarlierCopy_RequeuesTheParkedOriginalsFirst()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Token);
        await using var client = cluster.CreateClient(Impatient);

        // Side by side, because each first waits for a request timeout.
        await Task.WhenAll(Limits.Select(async (limit, i) =>
        {
            var name = $"plain{i}";
            await CreateWithParkedKeyAsync(client, name);
            await FillAsync(client, name, limit);

            Assert.Equal("parked second third deleted", await RedriveAndWorkAsync(client, name));
        }));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_NoRoomForRequestedCopies_ChangesNothingAndNamesTheRemedy()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Token);
        await using var client = cluster.CreateClient(Impatient);

        await Task.WhenAll(Limits.Select(async (limit, i) =>
        {
            var name = $"copied{i}";
            await CreateWithParkedKeyAsync(client, name);
            await FillAsync(client, name, limit);

            var error = await Assert.ThrowsAsync<ClusterLogException>(
                () => client.Admin.RedriveAsync(name, OneByOne with { Copies = true }, Token));

            Assert.Equal((ErrorCode.QueueFull, false), (error.Code, error.IsOutcomeUnknown));
            Assert.Contains("Raise the queue's depth limits", error.Message, StringComparison.Ordinal);
            Assert.Equal(1, (await client.Admin.DescribeSubscriptionAsync(name, Token)).Partitions[0].Parked);
            Assert.Equal(2, await client.Admin.ReadDeadLettersAsync(name, Token).CountAsync(Token));
        }));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_ALetterThatWasMadePendingAgainWaitsForRoom_IsCopiedAgain()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Token);
        await using var client = cluster.CreateClient(Impatient);
        await CreateWithParkedKeyAsync(client, "again");
        await client.Admin.RedriveAsync("again", OneByOne with { RecordsMax = 1 }, Token);
        await using (var worker = client.OpenWorker("again"))
        {
            await worker.AckAsync(await worker.ReceiveAsync(1, TimeSpan.FromMinutes(2), Token), Token);
        }

        await client.Admin.DeleteSubscriptionAsync("again.redrive", Token);
        await FillAsync(client, "again", Limits[1]);

        var received = await RedriveAndWorkAsync(client, "again");

        Assert.Equal(["deleted", "parked", "second", "third"], received.Split(' ').Order());
    }

    private static void Impatient(ClusterLogClientOptions options) => options.RequestTimeout = TimeSpan.FromSeconds(10);

    private static async Task FillAsync(ClusterLogClient client, string name, (bool IsOfTopic, string Settings) limit)
    {
        if (!limit.IsOfTopic)
        {
            await client.Admin.AlterSubscriptionAsync(name, Parse(limit.Settings), Token);
            return;
        }

        await client.Admin.AlterTopicAsync(name, Parse(limit.Settings), Token);
        await using var producer = client.CreateProducer(new() { DeliveryTimeout = TimeSpan.FromSeconds(1) });
        var probe = new ProducerRecord(name, "probe"u8.ToArray());
        await UntilAsync(async () => await Record.ExceptionAsync(() => producer.ProduceAsync(probe, Token))
            is ClusterLogException { Code: ErrorCode.QueueFull });
    }

    /// <returns>The values in the order of their deliveries.</returns>
    private static async Task<string> RedriveAndWorkAsync(ClusterLogClient client, string name)
    {
        var redrive = client.Admin.RedriveAsync(name, OneByOne, Token);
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
        await UntilAsync(async () =>
            (await client.Admin.DescribeTopicAsync(name, Token)).Partitions[0].EarliestOffset?.Value > 0);

        await ProduceKeyedAsync("parked");
        await worker.RejectAsync(await worker.ReceiveAsync(1, TimeSpan.FromMinutes(2), Token), "no", Token);
        await ProduceKeyedAsync("second");
        await ProduceKeyedAsync("third");
        await UntilAsync(async () =>
            (await client.Admin.DescribeSubscriptionAsync(name, Token)).Partitions is [{ Parked: 1, Ready: 2 }]);

        async Task ProduceKeyedAsync(string value) => await producer.ProduceAsync(
            new ProducerRecord(name, Encoding.UTF8.GetBytes(value)) { Key = "k"u8.ToArray() }, Token);
    }
}
