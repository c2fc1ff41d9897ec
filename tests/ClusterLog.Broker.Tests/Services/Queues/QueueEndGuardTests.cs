using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Broker.Tests.Services.Queues.TestQueue;

namespace ClusterLog.Broker.Tests.Services.Queues;

/// <summary>Queues that end at a feature level where none can be retired.</summary>
public sealed class QueueEndGuardTests : IAsyncLifetime
{
    private const int Level = FeatureLevel.Letters - 1;

    private TestCluster _cluster = null!;
    private ClusterLogClient _client = null!;

    private Admin Admin => _client.Admin;

    private MetadataSnapshot Metadata => _cluster[1].Metadata.Snapshot;

    public ValueTask InitializeAsync() => StartAsync(brokers: 1);

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task IdleTimeout_OfADelayQueue_KeepsTheRecordsThatHaveYetToExpire()
    {
        await CreateAsync("delays", "dead.letter.topic=letters discards=dead-letter ttl=1h");
        await ProduceAsync("delays");
        await Admin.AlterSubscriptionAsync("delays", Parse("idle.timeout=1s"), Cancelled);

        await WaitUntilALaterQueueHasExpiredAsync();

        Assert.Contains("delays", Metadata.Subscriptions.Keys);
    }

    [Fact]
    public async Task IdleTimeout_WithAnUnsentLetter_WaitsUntilItIsStored()
    {
        await CreateAsync("jobs", "dead.letter.topic=letters");
        await RejectWithoutALetterTopicAsync("jobs");
        await Admin.AlterSubscriptionAsync("jobs", Parse("idle.timeout=1s"), Cancelled);

        await WaitUntilALaterQueueHasExpiredAsync();

        await AssertEndsWithItsLetterStoredAsync("jobs");
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task IdleTimeout_BehindMoreWaitingQueuesThanARoundTakes_StillEndsAQueue()
    {
        var names = Enumerable.Range(0, 70).Select(static number => $"jobs-{number}").ToList();
        await Task.WhenAll(names.Select(name => CreateAsync(name, "dead.letter.topic=letters")));
        await Admin.DeleteTopicAsync("letters", Cancelled);
        await Task.WhenAll(names.Select(RejectOneAsync));
        var expiring = Parse("idle.timeout=1s");
        await Task.WhenAll(names.Select(name => Admin.AlterSubscriptionAsync(name, expiring, Cancelled)));

        await WaitUntilALaterQueueHasExpiredAsync();

        Assert.All(names, name => Assert.Contains(name, Metadata.Subscriptions.Keys));
    }

    [Fact(Timeout = 300_000)]
    [Trait("Category", "Sweep")]
    public async Task AutoDelete_WithAnUnsentLetter_WaitsUntilItIsStored()
    {
        await CreateAsync("jobs", "dead.letter.topic=letters auto.delete=true");
        var consumer = await Admin.Queues.AttachAsync("jobs", false, Cancelled);
        await RejectWithoutALetterTopicAsync("jobs");

        await consumer.DisposeAsync();
        await WaitUntilALaterQueueHasExpiredAsync();

        // The controller removes the consumer only when its heartbeats have been missing for 30 s.
        Assert.Contains("jobs", Metadata.Subscriptions.Keys);
        await Admin.CreateTopicAsync("letters", 1, cancellationToken: Cancelled);
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (Metadata.Subscriptions.ContainsKey("jobs"))
        {
            await poll.WaitForNextTickAsync(Cancelled);
        }

        await AssertOneLetterAsync();
    }

    [Theory]
    [Trait("Category", "Sweep")]
    [InlineData(1, true)]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public async Task Delete_WithAnUnsentLetter_IsRefusedUntilItIsStored(int brokers, bool withTopic)
    {
        // Among three, each broker takes the others for an older release, which cannot say what it owes.
        await DisposeAsync();
        await StartAsync(brokers);
        await CreateAsync("jobs", "dead.letter.topic=letters");
        await RejectWithoutALetterTopicAsync("jobs");

        var refusal = await Assert.ThrowsAsync<ClusterLogException>(DeleteAsync);

        Assert.False(refusal.IsTransient);
        Assert.Contains("may have unsent dead letters", refusal.Message, StringComparison.Ordinal);
        await AssertEndsWithItsLetterStoredAsync("jobs", DeleteAsync);

        Task DeleteAsync() => withTopic
            ? Admin.Queues.DeleteAsync("jobs", Cancelled)
            : Admin.DeleteSubscriptionAsync("jobs", Cancelled);
    }

    [Fact]
    public async Task Delete_AfterItsLettersWereGivenUp_Succeeds()
    {
        await CreateAsync("jobs", "dead.letter.topic=letters");
        await RejectWithoutALetterTopicAsync("jobs");
        await Admin.AlterSubscriptionAsync("jobs", Parse("dead.letter.topic=none failures.max=0"), Cancelled);

        await Admin.Queues.DeleteAsync("jobs", Cancelled);

        Assert.DoesNotContain("jobs", Metadata.Subscriptions.Keys);
    }

    [Fact]
    public async Task Delete_WhileAnotherSubscriptionOwesALetter_Succeeds()
    {
        await CreateAsync("jobs", "dead.letter.topic=letters");
        await Admin.CreateSubscriptionAsync("audit", "jobs", cancellationToken: Cancelled);
        await RejectWithoutALetterTopicAsync("jobs");

        await Admin.DeleteSubscriptionAsync("audit", Cancelled);

        Assert.DoesNotContain("audit", Metadata.Subscriptions.Keys);
    }

    private async ValueTask StartAsync(int brokers)
    {
        _cluster = await TestCluster.StartAsync(brokers, Cancelled, static options => options.FeatureLevelMax = Level);
        await _cluster.WaitUntilLevelAsync(Level, Cancelled);
        _client = _cluster.CreateClient();
        await Admin.CreateTopicAsync("letters", 1, cancellationToken: Cancelled);
    }

    private async Task CreateAsync(string queue, string settings) =>
        await Admin.Queues.CreateAsync(queue, new() { Settings = Parse(settings) }, Cancelled);

    private async Task ProduceAsync(string queue)
    {
        await using var producer = _client.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord(queue, "a"u8.ToArray()), Cancelled);
    }

    private async Task RejectWithoutALetterTopicAsync(string queue)
    {
        await Admin.DeleteTopicAsync("letters", Cancelled);
        await RejectOneAsync(queue);
    }

    private async Task RejectOneAsync(string queue)
    {
        await ProduceAsync(queue);
        await using var worker = _client.OpenWorker(queue);
        await worker.RejectAsync(await worker.ReceiveAsync(1, TimeSpan.FromSeconds(30), Cancelled), "no", Cancelled);
    }

    private async Task WaitUntilALaterQueueHasExpiredAsync()
    {
        await CreateAsync("later", "dead.letter.topic=none failures.max=0 idle.timeout=2s");
        await UntilAsync(() => Task.FromResult(!Metadata.Subscriptions.ContainsKey("later")));
    }

    private async Task AssertEndsWithItsLetterStoredAsync(string queue, Func<Task>? delete = null)
    {
        Assert.Contains(queue, Metadata.Subscriptions.Keys);
        await Admin.CreateTopicAsync("letters", 1, cancellationToken: Cancelled);
        if (delete is not null)
        {
            await UntilAsync(async () => await Record.ExceptionAsync(delete) is null);
        }

        await UntilAsync(() => Task.FromResult(!Metadata.Subscriptions.ContainsKey(queue)));
        await AssertOneLetterAsync();
    }

    private async Task AssertOneLetterAsync()
    {
        var options = new ConsumeOptions { Topic = "letters", From = StartPosition.Earliest, UntilEnd = true };
        Assert.Single(await _client.ConsumeAsync(options, Cancelled).ToListAsync(Cancelled));
    }
}
