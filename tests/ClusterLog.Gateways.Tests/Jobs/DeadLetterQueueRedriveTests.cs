using ClusterLog.Client;
using ClusterLog.Client.Redrives;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Jobs;

/// <summary>Redrives of letters that wait in a queue with consumers and move tasks of its own.</summary>
[Trait("Category", "Sweep")]
public class DeadLetterQueueRedriveTests(SecureCluster secure)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private ClusterLogClient Client => secure.Cluster.Client;

    private Admin Admin => Client.Admin;

    [Fact]
    public async Task MoveTask_ByItsSourcesName_IsListedAndCancelledUnlessShared()
    {
        const string Name = "moved", Dead = "moved-dlq", Other = "moved-too";
        await CreateLettersAsync(Name, 2);
        await SubscribeAsync(Other, Name, Dead);
        var move = await Admin.Redrives.StartAsync(Dead, new() { IsMove = true, Rate = 0.0001 }, Cancellation);
        await secure.Cluster.SyncAsync();

        Assert.Equal(Dead, Assert.Single(await Admin.Redrives.ListAsync(Name, Cancellation)).Subscription);
        var shared = await Assert.ThrowsAsync<ClusterLogException>(
            () => Admin.Redrives.CancelListedAsync(Name, move, Cancellation));
        Assert.Contains($"dead letters of '{Other}'", shared.Message, StringComparison.Ordinal);
        var redrive = await Assert.ThrowsAsync<ClusterLogException>(() => Admin.RedriveAsync(Dead, null, Cancellation));
        Assert.Contains($"'{Name}', '{Other}'", redrive.Message, StringComparison.Ordinal);
        var peek = await Assert.ThrowsAsync<ClusterLogException>(() => CountAsync(Dead));
        Assert.Equal(redrive.Message, peek.Message);

        await Admin.DeleteSubscriptionAsync(Other, Cancellation);
        await secure.Cluster.SyncAsync();
        await Admin.Redrives.CancelAsync(Name, move.Id, Cancellation);
        Assert.Equal(RedriveState.Cancelled, (await Admin.Redrives.WaitAsync(Dead, move.Id, Cancellation)).State);
    }

    [Fact]
    public async Task Redrive_ConsumerHoldsALetter_CountsIt()
    {
        const string Name = "holding";
        await CreateLettersAsync(Name, 2);
        await using var consumer = Client.OpenWorker($"{Name}-dlq");
        Assert.Single(await consumer.ReceiveAsync(1, Patience, Cancellation));

        Assert.Equal(new RedriveResult(1, 0) { Held = 1 }, await Admin.RedriveAsync(Name, null, Cancellation));
        Assert.Equal(0, await Admin.PurgeDeadLettersAsync(Name, Cancellation));
        Assert.Equal(1, await Admin.CountHeldLettersAsync(Name, Cancellation));
    }

    [Fact]
    public async Task Copy_OfARecordWithoutAnId_ShowsNoneEvenInItsNextLetter()
    {
        const string Name = "unnamed";
        await CreateLettersAsync(Name, 1);
        await Admin.RedriveAsync(Name, new() { Copies = true }, Cancellation);

        await using var worker = Client.OpenWorker(Name);
        var copy = Assert.Single(await worker.ReceiveAsync(1, Patience, Cancellation));
        Assert.NotEmpty(copy.Record.Delivery.MessageId);
        Assert.Null(copy.Record.MessageId);
        await worker.RejectAsync([copy], "no", Cancellation);
        await UntilAsync(async () => await CountAsync(Name) == 1);
        var letter = await Admin.ReadDeadLettersAsync(Name, Cancellation).SingleAsync(Cancellation);
        Assert.Null(letter.GetHeader("clusterlog.failed.message.id"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Resume_BatchWasCountedButNotRemoved_RemovesItAndKeepsTheLimit(int left)
    {
        var name = $"resumed{left}";
        await CreateLettersAsync(name, 4);
        (long Count, IReadOnlyList<long> Batch) saved = (0, []);
        var dying = new RedriveOptions { Copies = true, RecordsMax = 2, SaveBatchAsync = SaveAndDie };
        await Assert.ThrowsAsync<IOException>(() => new Redriver(Client.Access, name, dying).RunAsync(Cancellation));
        Assert.Equal((2, 4), (saved.Count, await CountAsync(name)));

        var resumed = new RedriveOptions { Copies = true, RecordsMax = left, Counted = saved.Batch };
        var result = await new Redriver(Client.Access, name, resumed).RunAsync(Cancellation);

        Assert.Equal((left, 2 - left), (result.Redriven, await CountAsync(name)));
        Assert.Equal(2 + left, (await Admin.Queues.CountAsync(name, Cancellation)).Ready);

        Task SaveAndDie(long count, IReadOnlyList<long> batch)
        {
            saved = (count, batch);
            throw new IOException("The broker died.");
        }
    }

    private async Task<int> CountAsync(string name) =>
        await Admin.ReadDeadLettersAsync(name, Cancellation).CountAsync(Cancellation);

    private async Task SubscribeAsync(string name, string topic, string dead) => await Admin.CreateSubscriptionAsync(
        name,
        topic,
        new() { Settings = new Dictionary<string, string> { ["dead.letter.topic"] = dead } },
        Cancellation);

    /// <summary>Creates a subscription whose letters wait in the queue NAME-dlq.</summary>
    private async Task CreateLettersAsync(string name, int count)
    {
        await Task.WhenAll(secure.Cluster.Brokers.Select(
            static broker => broker.WaitForFeatureLevelAsync(FeatureLevel.QueueModel, Cancellation)));
        await Admin.CreateTopicAsync(name, new CreateTopicOptions { Partitions = 1 }, Cancellation);
        await Admin.Queues.CreateAsync($"{name}-dlq", cancellationToken: Cancellation);
        await Admin.AlterSubscriptionAsync(
            $"{name}-dlq", new Dictionary<string, string> { ["dead.letter.topic"] = "none" }, Cancellation);
        await SubscribeAsync(name, name, $"{name}-dlq");
        await secure.Cluster.SyncAsync();
        await using var producer = Client.CreateProducer();
        await using var worker = Client.OpenWorker(name);
        for (var i = 0; i < count; i++)
        {
            await producer.ProduceAsync(new ProducerRecord(name, "x"u8.ToArray()), Cancellation);
            await worker.RejectAsync(await worker.ReceiveAsync(1, Patience, Cancellation), "no", Cancellation);
        }

        await UntilAsync(async () => await CountAsync(name) == count
            && (await Admin.DescribeSubscriptionAsync(name, Cancellation)).Partitions is [{ Dead: 0 }]);
    }
}
