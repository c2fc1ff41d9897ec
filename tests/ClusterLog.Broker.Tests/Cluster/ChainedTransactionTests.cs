using System.Text;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>A producer whose transactions follow each other closely, on the topics "a" and "b".</summary>
public sealed class ChainedTransactionTests : IAsyncDisposable
{
    private const int TimeoutMs = 120_000;

    private TestCluster _cluster = null!;
    private ClusterLogClient _client = null!;
    private TransactionalProducer _producer = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private GroupId Coordinator =>
        _cluster[1].Metadata.Snapshot.Topics[InternalTopics.Transactions].CoordinatorOf("app").Group;

    public async ValueTask DisposeAsync()
    {
        await _producer.DisposeAsync();
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory(Timeout = TimeoutMs)]
    [InlineData(FeatureLevel.ChainedTransactions, 0)]
    [InlineData(FeatureLevel.ChainedTransactions - 1, 2)]
    public async Task Commit_BackToBack_NeedsNoAdd(int level, int adds)
    {
        await StartAsync(level);
        await CommitAsync("1", "a", "b");
        await CommitAsync("2", "a", "b");
        var before = (await InspectAsync()).Applied;

        await CommitAsync("3", "a", "b");

        Assert.Equal(adds, await CountAddsAsync(after: before));
        Assert.Equal(("1 2 3", "1 2 3"), (await ReadAsync("a"), await ReadAsync("b")));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Commit_WithOtherParticipants_EndsTheChain()
    {
        await StartChainAsync();
        await CommitAsync("3", "a", "b");
        Assert.Null((await InspectAsync()).State.Active);

        await CommitAsync("4", "a", "b");
        await CommitAsync("5", "b");

        Assert.Null((await InspectAsync()).State.Active);
        Assert.Equal(("1 2 3 4", "3 4 5"), (await ReadAsync("a"), await ReadAsync("b")));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Abort_OfAChainedTransaction_DiscardsOnlyItsRecords()
    {
        await StartChainAsync();

        await (await OpenAsync("aborted", "a")).AbortAsync(Cancel);
        await CommitAsync("3", "a");

        Assert.Equal("1 2 3", await ReadAsync("a"));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Commit_OfAChainedTransactionAfterATakeover_IsFenced()
    {
        await StartChainAsync();
        await using var successor = _client.CreateTransactionalProducer("app");
        await successor.BeginTransactionAsync(Cancel);

        var zombie = await _producer.BeginTransactionAsync(Cancel);
        await zombie.EnqueueAsync(new ProducerRecord("a", "zombie"u8.ToArray()), Cancel);
        var error = await Assert.ThrowsAsync<TransactionException>(() => zombie.CommitAsync(Cancel));

        Assert.Equal((TransactionOutcome.Fenced, ErrorCode.ProducerFenced), (error.Outcome, error.Code));
        Assert.Equal("1 2", await ReadAsync("a"));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Commit_OfAChainedTransactionAfterARestart_Succeeds()
    {
        await StartChainAsync();
        await _cluster.StopBrokerAsync(1, abruptly: true);
        await _cluster.StartBrokerAsync(1, Cancel);

        await CommitAsync("3", "a");

        Assert.Equal("1 2 3", await ReadAsync("a"));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Dispose_EndsTheUnusedTransaction()
    {
        await StartChainAsync();

        await _producer.DisposeAsync();

        Assert.Equal(TransactionPhase.Committed, await PhaseAsync());
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task IdleProducer_EndsTheUnusedTransaction_AndContinues()
    {
        await StartAsync(FeatureLevel.ChainedTransactions);
        _producer = _client.CreateTransactionalProducer("app");
        do
        {
            await CommitAsync("x", "a");
        }
        while ((await InspectAsync()).State.ChainedBy == default);

        // It has begun, and writes only after the chained transaction is gone.
        var late = await _producer.BeginTransactionAsync(Cancel);
        while (await PhaseAsync() != TransactionPhase.Committed)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Cancel);
        }

        await late.ProduceAsync(new ProducerRecord("a", "late"u8.ToArray()), Cancel);
        await late.CommitAsync(Cancel);
        Assert.EndsWith("x late", await ReadAsync("a"), StringComparison.Ordinal);
    }

    private async Task StartAsync(int level)
    {
        _cluster = await TestCluster.StartAsync(1, Cancel, options => options.FeatureLevelMax = level);
        await _cluster.WaitUntilLevelAsync(level, Cancel);
        _client = _cluster.CreateClient();
        _producer = _client.CreateTransactionalProducer("app", new() { ChainWindow = TimeSpan.FromHours(1) });
        await _client.Admin.CreateTopicAsync("a", 1, 1, Cancel);
        await _client.Admin.CreateTopicAsync("b", 1, 1, Cancel);
    }

    private async Task StartChainAsync()
    {
        await StartAsync(FeatureLevel.ChainedTransactions);
        await CommitAsync("1", "a");
        await CommitAsync("2", "a");
        Assert.Equal(TransactionPhase.Open, await PhaseAsync());
    }

    private async Task CommitAsync(string value, params string[] topics) =>
        await (await OpenAsync(value, topics)).CommitAsync(Cancel);

    private async Task<Transaction> OpenAsync(string value, params string[] topics)
    {
        var transaction = await _producer.BeginTransactionAsync(Cancel);
        foreach (var topic in topics)
        {
            await transaction.ProduceAsync(new ProducerRecord(topic, Encoding.UTF8.GetBytes(value)), Cancel);
        }

        return transaction;
    }

    private async Task<string> ReadAsync(string topic)
    {
        var records = _client.ConsumeAsync(new() { Topic = topic, UntilEnd = true }, Cancel);
        var values = records.Select(static record => Encoding.UTF8.GetString(record.Value!.Value.Span));
        return string.Join(' ', await values.ToArrayAsync(Cancel));
    }

    private async Task<TransactionPhase> PhaseAsync()
    {
        await InspectAsync();
        return (await _client.Admin.Transactions.DescribeAsync("app", Cancel)).Phase;
    }

    private Task<int> CountAddsAsync(LogIndex after) => _cluster[1].Shards.AskAsync(Coordinator, shard =>
    {
        var replica = shard.Find(Coordinator)!;
        List<LogEntry> entries = [];
        Assert.True(replica.Log.TryRead(new LogIndex(after.Value + 1), replica.Applied, int.MaxValue, entries));
        return entries.Count(static entry => entry.Kind == EntryKind.Command
            && TransactionCodec.DecodeCommand(entry.Payload).Verb == TransactionVerb.AddMany);
    });

    /// <summary>The id's state and its coordinator's index, once no outcome is on its way to participants.</summary>
    private async Task<(TransactionState State, LogIndex Applied)> InspectAsync()
    {
        while (true)
        {
            var (state, applied) = await _cluster[1].Shards.AskAsync(Coordinator, shard =>
            {
                var replica = shard.Find(Coordinator)!;
                return (((TransactionCoordinator)replica.Machine).Table.Ids["app"], replica.Applied);
            });
            if (state.Active?.IsEnding() != true)
            {
                return (state, applied);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Cancel);
        }
    }
}
