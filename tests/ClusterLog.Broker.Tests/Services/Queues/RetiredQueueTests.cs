using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Client.Administration;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Broker.Tests.Services.Queues.TestQueue;

namespace ClusterLog.Broker.Tests.Services.Queues;

/// <summary>A deleted queue stays under another name until it has stored its dead letters.</summary>
public sealed class RetiredQueueTests(DefaultBroker broker) : IClassFixture<DefaultBroker>, IAsyncDisposable
{
    private readonly ClusterLogClient _client = broker.Cluster.CreateClient();
    private readonly string _name = $"q{Guid.NewGuid():N}";

    private Admin Admin => _client.Admin;

    private MetadataSnapshot Metadata => broker.Cluster[1].Metadata.Snapshot;

    private string Letters => _name + "-letters";

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task AutoDelete_WhileTheLettersHaveNoTopic_FreesTheNameAndKeepsThem(bool sharesTopic)
    {
        await CreateWithDeadRecordsAsync(sharesTopic, "auto.delete=true");
        await Admin.DeleteTopicAsync(Letters, Cancelled);
        var consumer = await Admin.Queues.AttachAsync(_name, false, Cancelled);
        await RejectAsync("a", "b");

        await consumer.DisposeAsync();

        var retired = Assert.Single(FindRetired());
        Assert.Equal(QueueEnd.AutoDelete, retired.Settings.RetiredBy);
        Assert.Equal(sharesTopic, Metadata.Topics.ContainsKey(_name));
        await Admin.Queues.CreateAsync(_name, null, Cancelled);
        await Admin.CreateTopicAsync(Letters, 1, cancellationToken: Cancelled);
        await UntilAsync(() => Task.FromResult(FindRetired().Count == 0));
        Assert.Equal([("a", _name, _name), ("b", _name, _name)], await ReadLettersAsync());
        Assert.False(Metadata.Topics.ContainsKey(retired.Name));
    }

    [Fact]
    public async Task Delete_WhileTheLettersWaitForRoom_KeepsThem_UntilTheRetiredQueueIsDeletedToo()
    {
        await CreateWithWaitingLetterAsync();

        await Admin.DeleteSubscriptionAsync(_name, Cancelled);

        var retired = Assert.Single(FindRetired());
        Assert.Equal(1, (await Admin.DescribeSubscriptionAsync(retired.Name, Cancelled)).Partitions[0].Dead);
        await Admin.DeleteSubscriptionAsync(retired.Name, Cancelled);
        Assert.Empty(FindRetired());
    }

    [Theory]
    [InlineData("")]
    [InlineData("dead.letter.missing=retry")]
    public async Task Delete_OfAQueueAndThenOfItsLetterTopic_KeepsTheLetters_UntilTheTopicIsBack(string settings)
    {
        await CreateWithWaitingLetterAsync(settings);

        await Admin.Queues.DeleteAsync(_name, Cancelled);
        await Admin.DeleteTopicAsync(Letters, Cancelled);

        await UntilAsync(async () => await FindWarningAsync() is not null);
        await Admin.CreateTopicAsync(Letters, 1, cancellationToken: Cancelled);
        await UntilAsync(async () => FindRetired().Count == 0 && await FindWarningAsync() is null);
        Assert.Equal([("waits", _name, _name)], await ReadLettersAsync());
    }

    [Fact]
    public async Task Delete_WhileTheLettersHaveNoTopic_KeepsThem_UntilTheCommandThatStatusNames()
    {
        await CreateWithDeadRecordsAsync(sharesTopic: false);
        await Admin.DeleteTopicAsync(Letters, Cancelled);
        await RejectAsync("a");
        var keeping = (await Admin.ListBrokersAsync(Cancelled))[0] with { HighestFeatureLevel = FeatureLevel.Letters };
        Assert.StartsWith("Kept 1 dead letter", await NoticeAsync(_name, keeping), StringComparison.Ordinal);
        var older = keeping with { HighestFeatureLevel = FeatureLevel.Letters - 1 };
        Assert.StartsWith(
            "1 dead letter not yet stored may be lost", await NoticeAsync(_name, older), StringComparison.Ordinal);
        var unsure = await DeletionNotice.ForSubscriptionAsync(
            token => Admin.DescribeSubscriptionAsync(_name, token),
            static _ => throw new ClusterLogException(ErrorCode.AccessDenied, "Denied."),
            TimeProvider.System,
            Cancelled);
        Assert.Contains("Brokers before 0.5.0 discard such letters", unsure, StringComparison.Ordinal);

        await Admin.Queues.DeleteAsync(_name, Cancelled);

        var retired = Assert.Single(FindRetired()).Name;
        await UntilAsync(async () => await FindWarningAsync() is not null);
        Assert.EndsWith($"'clusterlog queue delete {retired}'", await FindWarningAsync(), StringComparison.Ordinal);
        Assert.Equal("Discarded 1 dead letter not yet stored.", await NoticeAsync(retired));
        await Admin.Queues.DeleteAsync(retired, Cancelled);
        Assert.Empty(FindRetired());
        Assert.False(Metadata.Topics.ContainsKey(retired));
        await UntilAsync(async () => await FindWarningAsync() is null);

        Task<string?> NoticeAsync(string queue, params BrokerDescription[] more) => DeletionNotice.ForSubscriptionAsync(
            token => Admin.DescribeSubscriptionAsync(queue, token),
            async token => [.. await Admin.ListBrokersAsync(token), .. more],
            TimeProvider.System,
            Cancelled);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Delete_OfAQueueThatOwesNothing_LeavesNothing(bool hasLetterTopic)
    {
        await CreateWithDeadRecordsAsync(sharesTopic: false);
        await RejectAsync("a");
        await UntilAsync(async () => (await Admin.DescribeSubscriptionAsync(_name, Cancelled)).Partitions[0].Dead == 0);
        if (!hasLetterTopic)
        {
            await Admin.DeleteTopicAsync(Letters, Cancelled);
        }

        await Admin.Queues.DeleteAsync(_name, Cancelled);

        Assert.Empty(FindRetired());
        Assert.False(Metadata.Topics.ContainsKey(_name));
    }

    [Fact]
    public async Task Letters_OfOneBatch_FillTheirTopicOnlyToItsLimit()
    {
        await CreateWithDeadRecordsAsync(sharesTopic: false);
        await Admin.DeleteTopicAsync(Letters, Cancelled);
        await RejectAsync("a", "b", "c", "d", "e");
        await Admin.Queues.DeleteAsync(_name, Cancelled);

        await Admin.Queues.CreateAsync(Letters, new() { Settings = Parse("depth.records=3") }, Cancelled);

        var retired = Assert.Single(FindRetired()).Name;
        await UntilAsync(async () => (await ReadLettersAsync()).Count >= 3);
        Assert.Equal(["a", "b", "c"], (await ReadLettersAsync()).Select(static letter => letter.Value));
        await Admin.Queues.DeleteAsync(retired, Cancelled);
    }

    [Fact]
    public async Task Touch_AfterTheControllerHasFoundTheQueueIdle_MakesThatDeletionFail()
    {
        await Admin.Queues.CreateAsync(_name, null, Cancelled);
        await Admin.AlterSubscriptionAsync(_name, Parse("idle.timeout=1h"), Cancelled);
        var foundIdleAt = (long)Metadata.Version.Value;

        await Admin.Queues.TouchAsync(_name, Cancelled);

        var delete = new DeleteQueueCommand(_name, LogIndex.Zero, IfIdle: true) { IdleAsOf = foundIdleAt };
        Assert.Equal(ErrorCode.QueueInUse, MetadataState.Apply(Metadata, delete).Result.Error);

        // Further uses cost no commit.
        var usedAt = (long)Metadata.Version.Value;
        await Admin.Queues.TouchAsync(_name, Cancelled);
        Assert.True(MetadataState.Apply(Metadata, delete with { IdleAsOf = usedAt }).Result.IsOk);
    }

    private async Task CreateWithDeadRecordsAsync(bool sharesTopic, string more = "")
    {
        await Admin.CreateTopicAsync(Letters, 1, cancellationToken: Cancelled);
        if (sharesTopic)
        {
            await Admin.CreateTopicAsync(_name, 1, cancellationToken: Cancelled);
        }

        var settings = Parse($"dead.letter.topic={Letters} {more}".Trim());
        await Admin.Queues.CreateAsync(_name, new() { Settings = settings }, Cancelled);
    }

    private async Task CreateWithWaitingLetterAsync(string more = "")
    {
        await CreateWithDeadRecordsAsync(sharesTopic: true, more);
        await Admin.CreateSubscriptionAsync(
            Letters, Letters, new() { Settings = Parse("depth.records=1 overflow=reject") }, Cancelled);
        await RejectAsync("stored");
        await UntilAsync(async () => (await ReadLettersAsync()).Count == 1);
        await RejectAsync("waits");
    }

    private async Task<string?> FindWarningAsync()
    {
        var status = await Admin.GetClusterStatusAsync(Cancelled);
        return status.Brokers[0].Reasons.FirstOrDefault(reason => reason.Contains(_name, StringComparison.Ordinal));
    }

    private async Task RejectAsync(params string[] values)
    {
        await using var producer = _client.CreateProducer();
        await using var worker = _client.OpenWorker(_name);
        foreach (var value in values)
        {
            var record = new ProducerRecord(_name, System.Text.Encoding.UTF8.GetBytes(value));
            await producer.ProduceAsync(record, Cancelled);
            var leased = await worker.ReceiveAsync(1, TimeSpan.FromSeconds(30), Cancelled);
            await worker.RejectAsync(leased, "no", Cancelled);
        }
    }

    private List<SubscriptionInfo> FindRetired() =>
        [.. Metadata.Subscriptions.Values.Where(queue => queue.Settings.RetiredFrom == _name)];

    private async Task<List<(string Value, string? Subscription, string? Topic)>> ReadLettersAsync() => await _client
        .ConsumeAsync(new() { Topic = Letters, From = StartPosition.Earliest, UntilEnd = true }, Cancelled)
        .Select(static letter => (
            System.Text.Encoding.UTF8.GetString(letter.Value!.Value.Span),
            letter.GetHeader("clusterlog.failed.subscription"),
            letter.GetHeader("clusterlog.failed.topic")))
        .ToListAsync(Cancelled);
}
