using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using static ClusterLog.Broker.Tests.Services.Queues.TestQueue;

namespace ClusterLog.Broker.Tests.Services.Queues;

/// <summary>Subscriptions to one pattern, which matches their dead-letter topics too.</summary>
public sealed class LetterLoopTests(DefaultBroker broker) : IClassFixture<DefaultBroker>, IAsyncDisposable
{
    private const int TimeoutMs = 120_000;

    private readonly string _prefix = $"loop{Guid.NewGuid():N}";
    private readonly ClusterLogClient _client = broker.Cluster.CreateClient();

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    // A subscription writes one letter for each order in which some of the others can fail before it.
    [Theory(Timeout = TimeoutMs)]
    [InlineData(2, 2)]
    [InlineData(3, 5)]
    public async Task Reject_InEverySubscription_EndsWhereTheRecordComesBack(int count, int lettersOfEach)
    {
        var names = await CreateAsync(count);
        await ProduceAsync($"{_prefix}.in", []);

        await Task.WhenAll(names.Select(name => RejectAsync(name, 1 + ((count - 1) * lettersOfEach))));

        foreach (var name in names)
        {
            Assert.Equal(lettersOfEach, await CountLettersAsync(name));
        }
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Reject_WhereEveryTopicDeletesAckedLetters_KeepsTheLastCopyInItsQueue()
    {
        var names = await CreateAsync("acked", "acked");
        await ProduceAsync($"{_prefix}.failed0", []);
        await RejectAsync(names[1], 1);
        await RejectAsync(names[0], 1);

        await RejectAsync(names[1], 1);

        await using var worker = _client.OpenWorker(names[1]);
        await UntilAsync(async () =>
        {
            Assert.Equal(1, await CountWrittenAsync("failed1"));
            var again = await worker.ReceiveAsync(1, cancellationToken: Cancelled);
            return again.Count == 1;
        });
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Reject_WhereOneTopicKeepsItsLetters_EndsInThatTopic()
    {
        var names = await CreateAsync("acked", "delete");
        await ProduceAsync($"{_prefix}.failed0", []);

        foreach (var name in (string[])[names[1], names[0], names[1], names[0]])
        {
            await RejectAsync(name, 1);
        }

        Assert.Equal(2, await CountWrittenAsync("failed0"));
        Assert.Equal(2, await CountWrittenAsync("failed1"));
    }

    [Theory(Timeout = TimeoutMs)]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Reject_OfARecordWithTheHeadersOfALetter_CopiesItAndItsLetter(int claimedSource)
    {
        var names = await CreateAsync("delete", "delete");
        RecordHeader[] headers =
        [
            RecordHeader.Text("clusterlog.failed.earlier", string.Join(',', names)),
            RecordHeader.Text("clusterlog.failed.subscription", names[claimedSource]),
        ];
        await ProduceAsync($"{_prefix}.failed1", headers);

        await RejectAsync(names[0], 1);
        Assert.Equal(1, await CountWrittenAsync("failed0"));

        await RejectAsync(names[1], 1);
        Assert.Equal(2, await CountWrittenAsync("failed1"));
    }

    private async Task<string[]> CreateAsync(string firstCleanup, string secondCleanup)
    {
        foreach (var (topic, cleanup) in new[] { ("failed0", firstCleanup), ("failed1", secondCleanup) })
        {
            var options = new CreateTopicOptions { Partitions = 1, Config = Parse($"cleanup={cleanup}") };
            await _client.Admin.CreateTopicAsync($"{_prefix}.{topic}", options, Cancelled);
        }

        return await CreateAsync(2);
    }

    private async Task<string[]> CreateAsync(int count)
    {
        await _client.Admin.CreateTopicAsync($"{_prefix}.in", new CreateTopicOptions { Partitions = 1 }, Cancelled);
        var names = new string[count];
        for (var i = 0; i < count; i++)
        {
            names[i] = $"{_prefix}-{i}";
            var settings = Parse($"dead.letter.topic={_prefix}.failed{i}");
            await _client.Admin.CreateSubscriptionAsync(
                names[i], $"{_prefix}.*", new() { Settings = settings }, Cancelled);
        }

        return names;
    }

    private async Task ProduceAsync(string topic, RecordHeader[] headers)
    {
        await using var producer = _client.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord(topic, "poison"u8.ToArray()) { Headers = headers }, Cancelled);
    }

    /// <summary>Rejects so many records, and waits until none of them awaits its letter.</summary>
    private async Task RejectAsync(string name, int count)
    {
        await using var worker = _client.OpenWorker(name);
        while (count > 0)
        {
            var received = await worker.ReceiveAsync(count, cancellationToken: Cancelled);
            await worker.RejectAsync(received, "declined", Cancelled);
            count -= received.Count;
        }

        await UntilAsync(async () => (await _client.Admin.DescribeSubscriptionAsync(name, Cancelled)).Partitions
            is [_, ..] partitions && partitions.All(static partition => partition.Dead == 0));
    }

    private async Task<long> CountWrittenAsync(string topic) =>
        (await _client.GetLog($"{_prefix}.{topic}", 0).DescribeAsync(Cancelled)).EndOffset;

    private async Task<int> CountLettersAsync(string name) =>
        await _client.Admin.ReadDeadLettersAsync(name, Cancelled).CountAsync(Cancelled);
}
