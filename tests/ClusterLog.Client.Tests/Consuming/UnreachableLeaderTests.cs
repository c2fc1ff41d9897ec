using ClusterLog.Client.Testing.Tests;
using ClusterLog.Client.Tests.Support;
using ClusterLog.Testing;

namespace ClusterLog.Client.Tests.Consuming;

/// <summary>Broker 2 leads t/1 and is down. Broker 1 leads t/0, which has one record.</summary>
public sealed class UnreachableLeaderTests : IAsyncLifetime
{
    private readonly FakeCluster _cluster = new(brokers: 2);
    private readonly ManualTimeProvider _time = new();
    private readonly RecordingLoggers _log = new();
    private readonly ClusterLogClient _client;

    public UnreachableLeaderTests() => _client = _cluster.CreateClient(_time, bootstrap: 1, loggers: _log);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Named => $"The leader of t/1 is broker 2 at 127.0.0.1:{_cluster.Brokers[1].Port}.";

    public async ValueTask InitializeAsync()
    {
        _cluster.AddTopic("t", 2);
        await _cluster.Brokers[1].StopAsync();
        await using var producer = _client.CreateProducer(new ProducerOptions { Linger = TimeSpan.Zero });
        await producer.ProduceAsync(Text.Record("healthy"), Cancel);
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
        _log.Dispose();
    }

    [Fact(Timeout = 60_000)]
    public async Task Consume_UntilEnd_ReadsTheHealthyPartitionAndThenNamesTheLeader()
    {
        await using var records = _client.ConsumeAsync(new ConsumeOptions { Topic = "t", UntilEnd = true }, Cancel).GetAsyncEnumerator(Cancel);
        Assert.True(await records.MoveNextAsync());
        Assert.Equal("healthy", Text.Value(records.Current));

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => AdvanceUntilAsync(records.MoveNextAsync().AsTask()));

        Assert.StartsWith(Named, error.Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = 60_000)]
    public async Task Consume_WithoutEnd_WarnsAndResumesAtTheNextLeader()
    {
        var reading = Text.ReadAsync(_client, new ConsumeOptions { Topic = "t", Partitions = [1] }, count: 1);

        await AdvanceUntilAsync(_log.WaitForWarningAsync(Cancel));

        Assert.StartsWith(Named, _log.Warnings.First(), StringComparison.Ordinal);
        _cluster.MoveLeader(_cluster.Topics["t"][1], 1);
        await using var other = _cluster.CreateClient();
        await using var producer = other.CreateProducer();
        await producer.ProduceAsync(Text.Record("back", 1), Cancel);
        await AdvanceUntilAsync(reading);
        Assert.Equal("back", Text.Value(Assert.Single(await reading)));
    }

    [Fact(Timeout = 60_000)]
    public async Task DescribeTopic_ReportsTheHealthyPartitionAndWarns()
    {
        var topic = await _client.Admin.DescribeTopicAsync("t", Cancel);

        Assert.Equal(1, topic.Partitions[0].LatestOffset?.Value);
        Assert.StartsWith(Named, Assert.Single(_log.Warnings), StringComparison.Ordinal);
    }

    private async Task AdvanceUntilAsync(Task task)
    {
        while (await Task.WhenAny(task, Task.Delay(5, Cancel)) != task)
        {
            Cancel.ThrowIfCancellationRequested();
            _time.Advance(TimeSpan.FromMilliseconds(500));
        }

        await task;
    }
}
