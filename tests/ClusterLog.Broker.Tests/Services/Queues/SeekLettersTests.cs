using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Broker.Tests.Services.Queues.TestQueue;

namespace ClusterLog.Broker.Tests.Services.Queues;

/// <summary>A seek that skips a dead record, while the topic for its letter is missing.</summary>
public sealed class SeekLettersTests
{
    [Theory]
    [InlineData(FeatureLevel.SkippedLetters, true)]
    [InlineData(FeatureLevel.SkippedLetters, false)]
    [InlineData(FeatureLevel.SkippedLetters - 1, true)]
    [InlineData(FeatureLevel.SkippedLetters - 1, false)]
    public async Task Seek_PastAnUnsentLetter_KeepsItOrWaitsForIt(int level, bool toSnapshot)
    {
        await using var cluster =
            await TestCluster.StartAsync(1, Cancelled, options => options.FeatureLevelMax = level);
        await cluster.WaitUntilLevelAsync(level, Cancelled);
        await using var client = cluster.CreateClient();
        await CreateWithUnsentLetterAsync(client);
        await client.Admin.Snapshots.CreateAsync("before", "jobs", cancellationToken: Cancelled);

        if (level < FeatureLevel.SkippedLetters)
        {
            await using var impatient = cluster.CreateClient(TimeSpan.FromSeconds(2));
            var refusal = await Assert.ThrowsAsync<ClusterLogException>(() => SeekAsync(impatient.Admin));
            Assert.True(refusal.IsTransient, refusal.Message);
        }
        else
        {
            await SeekAsync(client.Admin);
        }

        Assert.Equal(1, await CountDeadAsync());
        await client.Admin.CreateTopicAsync("letters", 1, cancellationToken: Cancelled);
        await UntilAsync(async () => await CountDeadAsync() == 0);
        await SeekAsync(client.Admin);
        var letters = new ConsumeOptions { Topic = "letters", From = StartPosition.Earliest, UntilEnd = true };
        Assert.Single(await client.ConsumeAsync(letters, Cancelled).ToListAsync(Cancelled));

        Task SeekAsync(Admin admin) => toSnapshot
            ? admin.Snapshots.SeekAsync("jobs", "before", Cancelled)
            : admin.SeekSubscriptionAsync("jobs", StartPosition.Latest, new() { SkipEarlier = true }, Cancelled);

        async Task<long> CountDeadAsync() =>
            (await client.Admin.DescribeSubscriptionAsync("jobs", Cancelled)).Partitions[0].Dead;
    }

    private static async Task CreateWithUnsentLetterAsync(ClusterLogClient client)
    {
        await client.Admin.CreateTopicAsync("letters", 1, cancellationToken: Cancelled);
        await client.Admin.Queues.CreateAsync(
            "jobs", new() { Settings = Parse("dead.letter.topic=letters") }, Cancelled);
        await client.Admin.DeleteTopicAsync("letters", Cancelled);
        await using var producer = client.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord("jobs", "a"u8.ToArray()), Cancelled);
        await using var worker = client.OpenWorker("jobs");
        await worker.RejectAsync(await worker.ReceiveAsync(1, TimeSpan.FromSeconds(30), Cancelled), "no", Cancelled);
    }
}
