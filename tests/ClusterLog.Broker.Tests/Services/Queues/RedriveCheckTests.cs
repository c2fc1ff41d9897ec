using System.Text;
using ClusterLog.Broker.Tests.Controllers.Recovery;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Broker.Tests.Services.Queues.TestQueue;

namespace ClusterLog.Broker.Tests.Services.Queues;

/// <summary>Dead letters that outlive their topic, their subscription or their offset.</summary>
public sealed class RedriveCheckTests(DefaultBroker broker) : IClassFixture<DefaultBroker>, IAsyncDisposable
{
    private const int TimeoutMs = 120_000;

    private readonly string _name = $"pay{Guid.NewGuid():N}";
    private ClusterLogClient _client = broker.Cluster.CreateClient();

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_TopicWasCreatedAgain_RunsOnlyTheRecordsOfTheNewTopic()
    {
        await CreateAsync();
        await WorkAsync("old0 old1 old2 old3", rejects: true);
        await RecreateAsync();
        await WorkAsync("paid", rejects: false);
        await WorkAsync("failed", rejects: true);
        var letters = await LettersAsync();
        Assert.Equal(5, letters.Select(static one => one.GetHeader("clusterlog.failed.id")).Distinct().Count());
        Assert.Equal($"{(await _client.Admin.DescribeTopicAsync(_name, Cancelled)).Id}", TopicIdOf(letters[^1]));
        Assert.NotEqual(TopicIdOf(letters[0]), TopicIdOf(letters[^1]));

        Assert.Equal(new RedriveResult(1, 4), await RedriveAsync());
        Assert.Equal("failed", await DrainAsync());
        Assert.Equal(new RedriveResult(4, 0), await RedriveAsync(copies: true));
        Assert.Equal("old0 old1 old2 old3", await DrainAsync());

        static string? TopicIdOf(ConsumedRecord letter) => letter.GetHeader("clusterlog.failed.topic.id");
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Purge_LetterOfAnEarlierTopic_LeavesTheNewRecordParked()
    {
        const string Parks = "order=key dead.keys=park";
        await CreateAsync(Parks);
        await WorkAsync("old", rejects: true);
        await RecreateAsync(Parks);
        await WorkAsync("parked", rejects: true);
        await ProduceAsync("blocked");

        Assert.Equal(1, await _client.Admin.PurgeDeadLettersAsync(_name, static _ => true, 1, Cancelled));
        Assert.Equal("", await DrainAsync());
        Assert.Equal(1, await _client.Admin.PurgeDeadLettersAsync(_name, Cancelled));
        await using var worker = _client.OpenWorker(_name);
        Assert.Equal("blocked", Values(await worker.ReceiveAsync(1, cancellationToken: Cancelled)));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_SubscriptionMovedToAnotherTopic_KeepsItsLettersUntilTheyArePurged()
    {
        await CreateAsync();
        await WorkAsync("old", rejects: true);
        await _client.Admin.DeleteSubscriptionAsync(_name, Cancelled);
        await _client.Admin.CreateSubscriptionAsync(_name, "neighbour", cancellationToken: Cancelled);

        Assert.Equal(new RedriveResult(0, 1), await RedriveAsync());
        Assert.Equal(new RedriveResult(0, 1), await RedriveAsync(copies: true));
        Assert.Equal(1, await _client.Admin.PurgeDeadLettersAsync(_name, Cancelled));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_SubscriptionCreatedAgainWithAnotherLetterTopic_SeesTheNewLetters()
    {
        await broker.Cluster.UntilAsync(static metadata => metadata.FeatureLevel >= FeatureLevel.Resilience);
        await CreateAsync();
        Assert.Equal(new RedriveResult(0, 0), await RedriveAsync());
        await RecreateAsync($"dead.letter.topic={_name}.other");
        await WorkAsync("new", rejects: true);

        Assert.Equal(new RedriveResult(1, 0), await RedriveAsync());
        Assert.Equal("new", await DrainAsync());
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_ItsSubscriptionNameIsTaken_FailsAndAcknowledgesNothing()
    {
        await CreateAsync();
        await _client.Admin.CreateSubscriptionAsync($"{_name}.redrive", _name, cancellationToken: Cancelled);
        await WorkAsync("work", rejects: true);

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => RedriveAsync());
        Assert.Contains("Delete it", error.Message, StringComparison.Ordinal);
        Assert.Equal(1, (await _client.Admin.Queues.CountAsync($"{_name}.redrive", Cancelled)).Ready);
    }

    [Fact(Timeout = TimeoutMs)]
    [Trait("Category", "Sweep")]
    public async Task Redeliver_WithoutFingerprints_IsCheckedAgainstTheLettersOnAnotherBroker()
    {
        await using var cluster = await Disaster.StartClusterAsync(2);
        await cluster.UntilAsync(static metadata => metadata.FeatureLevel >= FeatureLevel.Resilience);
        await UseAsync(cluster.CreateClient());
        await cluster.PlaceAsync($"{_name}.dead", 2);
        await cluster.PlaceAsync(_name, 1);
        await SubscribeAsync();
        await WorkAsync("old", rejects: true);
        await _client.Admin.DeleteTopicAsync(_name, Cancelled);
        await cluster.UntilAsync(metadata => !metadata.Topics.ContainsKey(_name));
        await cluster.PlaceAsync(_name, 1);
        await UseAsync(cluster.CreateClient());
        await SubscribeAsync();
        await WorkAsync("paid", rejects: false);
        await WorkAsync("failed", rejects: true);

        // What clients up to 0.2.0 do: lease the letters, then send only the offsets.
        await using var letters = await new DeadLetterQueue(_client.Access, _name).OpenAsync(Cancelled);
        Assert.Equal("old failed", Values(await ReceiveAsync(letters, 2)));
        var errors = await SettleAsync(
            new(0, 1, 0, SettleVerb.Redeliver, 0, ""), new(1, 1, 0, SettleVerb.Redeliver, 0, ""));

        Assert.Equal([ErrorCode.OffsetOutOfRange, ErrorCode.None], errors);
        Assert.Equal("failed", await DrainAsync());
    }

    [Fact(Timeout = TimeoutMs)]
    [Trait("Category", "Sweep")]
    public async Task Recover_OffsetsAreReused_RefusesOldLettersAndTokensAndExportedOffsets()
    {
        await using var cluster = await Disaster.StartClusterAsync(2);
        await cluster.UntilAsync(static metadata => metadata.FeatureLevel >= FeatureLevel.Resilience);
        await UseAsync(cluster.CreateClient());
        await cluster.PlaceAsync($"{_name}.dead", 1);
        await cluster.PlaceAsync(_name, 2);
        await SubscribeAsync();
        var lost = await WorkAsync("lost", rejects: true);
        GroupPosition exported = new(new(_name, 0), StartPosition.AtOffset(1))
        {
            ClusterId = cluster[1].Metadata.Snapshot.ClusterId,
        };
        await cluster.KillAsync(1, 2);
        await cluster.RecoverAsync(cluster.ReportOf(1));
        await cluster.RestartAsync(1);
        await UseAsync(cluster.CreateClient());

        var reused = await WorkAsync("paid", rejects: false);
        Assert.Equal((lost.Record.TopicId, lost.Record.Offset), (reused.Record.TopicId, reused.Record.Offset));
        Assert.NotEqual(lost.Token >> 32, reused.Token >> 32);
        Assert.Equal(new RedriveResult(0, 1), await RedriveAsync());
        Assert.Equal("", await DrainAsync());
        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => _client.Admin.SetGroupOffsetsAsync("g", [exported], cancellationToken: Cancelled));
        Assert.Contains("was exported from cluster", error.Message, StringComparison.Ordinal);
    }

    private static async Task<List<LeasedRecord>> ReceiveAsync(Worker worker, int count)
    {
        List<LeasedRecord> received = [];
        while (received.Count < count)
        {
            received.AddRange(await worker.ReceiveAsync(count, cancellationToken: Cancelled));
        }

        return received;
    }

    private async Task UseAsync(ClusterLogClient client)
    {
        await _client.DisposeAsync();
        _client = client;
    }

    private async Task CreateAsync(string settings = "")
    {
        await _client.Admin.CreateTopicAsync(_name, new CreateTopicOptions { Partitions = 1 }, Cancelled);
        await SubscribeAsync(settings);
    }

    private async Task RecreateAsync(string settings = "")
    {
        await _client.Admin.DeleteTopicAsync(_name, Cancelled);
        await CreateAsync(settings);
    }

    private Task SubscribeAsync(string settings = "") =>
        _client.Admin.CreateSubscriptionAsync(_name, _name, new() { Settings = Parse(settings) }, Cancelled);

    private async Task ProduceAsync(string values)
    {
        await using var producer = _client.CreateProducer();
        await Task.WhenAll(values.Split(' ').Select(value => producer.ProduceAsync(
            new ProducerRecord(_name, Encoding.UTF8.GetBytes(value))
            {
                Key = "key"u8.ToArray(),
                Headers = [RecordHeader.Text("tenant", "7")],
            },
            Cancelled)));
    }

    /// <summary>Produces and settles records, waits for their letters, and returns the first lease.</summary>
    private async Task<LeasedRecord> WorkAsync(string values, bool rejects)
    {
        await ProduceAsync(values);
        await using var worker = _client.OpenWorker(_name);
        var received = await ReceiveAsync(worker, values.Split(' ').Length);
        await (rejects ? worker.RejectAsync(received, "declined", Cancelled) : worker.AckAsync(received, Cancelled));
        await UntilAsync(async () => (await _client.Admin.DescribeSubscriptionAsync(_name, Cancelled)).Partitions
            is [{ Dead: 0, InFlight: 0 }]);
        return received[0];
    }

    private async Task<string> DrainAsync()
    {
        await using var worker = _client.OpenWorker(_name);
        List<LeasedRecord> all = [];
        while (await worker.ReceiveAsync(100, TimeSpan.Zero, Cancelled) is { Count: > 0 } received)
        {
            await worker.AckAsync(received, Cancelled);
            all.AddRange(received);
        }

        return Values(all);
    }

    private Task<List<ConsumedRecord>> LettersAsync() =>
        _client.Admin.ReadDeadLettersAsync(_name, Cancelled).ToListAsync(Cancelled).AsTask();

    private Task<RedriveResult> RedriveAsync(bool copies = false) =>
        _client.Admin.RedriveAsync(_name, new() { Copies = copies }, Cancelled);

    private async Task<IReadOnlyList<ErrorCode>> SettleAsync(params SettledItem[] items) =>
        (await _client.Access.AskLeaderAsync<SettleRequest, SettleResponse>(
            new(_name, 0), new(_name, _name, 0, 0, items), Cancelled)).Errors;
}
