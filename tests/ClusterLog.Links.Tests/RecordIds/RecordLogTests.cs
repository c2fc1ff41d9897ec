using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.RecordIds;

public sealed class RecordLogTests(TwoSites sites) : IAsyncLifetime
{
    private readonly string _topic = NewName();

    private ClusterLogClient Client => sites.Source.Native;

    private RecordLog Log => Client.GetLog(_topic);

    public async ValueTask InitializeAsync()
    {
        await sites.Source.Hosts[0].WaitForFeatureLevelAsync(FeatureLevel.Streams, Cancelled);
        await Client.Admin.CreateTopicAsync(_topic, 1, cancellationToken: Cancelled);
    }

    public async ValueTask DisposeAsync() => await Client.Admin.DeleteTopicAsync(_topic, Cancelled);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task RandomCalls_MatchAListOfRecords(int seed)
    {
        await using var model = new LogModel(Client, _topic, seed);
        await model.RunAsync(steps: 200);
    }

    [Fact]
    public async Task Ids_FirstUsedAfterTheRecordsWereWritten_HaveTheHighestTimestampSoFar()
    {
        Assert.Null((await ProduceAsync(new(), [-5, 30, 20, 40, 10]))[0].Id);

        Assert.Equal("1-0 30-1 30-2 40-3 40-4", await ReadAsync());
        Assert.Equal(4, await Log.TrimToLengthAsync(1, default, Cancelled));
        Assert.Equal("40-4", await ReadAsync());
        Assert.Equal(1, await Log.TrimToLengthAsync(0, default, Cancelled));
        Assert.Equal(new(0, 5, 5, new(40, 4), RecordId.Min) { RecordsAdded = 5 }, await Log.DescribeAsync(Cancelled));
        Assert.Equal(new RecordId(40, 5), (await ProduceAsync(new() { ReportIds = true }, [7]))[0].Id);
    }

    [Fact]
    public async Task Produce_RepeatedMessageId_ReportsTheIdOfTheOriginal()
    {
        await using var producer = Client.CreateProducer(new() { ReportIds = true });
        var original = await producer.ProduceAsync(At(10) with { MessageId = "a" }, Cancelled);

        var reports = await Task.WhenAll(
            producer.ProduceAsync(At(20) with { MessageId = "b" }, Cancelled),
            producer.ProduceAsync(At(20) with { MessageId = "a" }, Cancelled));

        Assert.Equal(new RecordId(10, 0), original.Id);
        Assert.Equal([new RecordId(20, 1), original.Id], reports.Select(static report => report.Id));
    }

    [Fact]
    public async Task Reads_WithTransactions_SeeOnlyCommittedRecords()
    {
        await using var producer = Client.CreateTransactionalProducer(_topic);
        await using (var aborted = await producer.BeginTransactionAsync(Cancelled))
        {
            await aborted.ProduceAsync(At(1), Cancelled);
        }

        await using var open = await producer.BeginTransactionAsync(Cancelled);
        await open.ProduceAsync(At(2), Cancelled);
        var before = await Log.DescribeAsync(Cancelled);
        Assert.Equal((0, 2, ""), (before.Length, before.EndOffset, await ReadAsync()));
        Assert.Equal(0, await Log.HideAsync([(await Log.GetIdsAsync([0], Cancelled))[0]!.Value], Cancelled));

        var waiting = Client.ReadLogsAsync([(Log, new() { From = before.LastId.Next() })], Patience, Cancelled);
        await open.CommitAsync(Cancelled);

        var committed = Assert.Single((await waiting)[0].Records).Id;
        Assert.Equal(2, committed.Offset);
        Assert.Equal($"{committed}", await ReadAsync(new() { IsReverse = true, CountMax = 1 }));
        Assert.Equal(1, (await Log.DescribeAsync(Cancelled)).Length);
        Assert.Equal(1, await Log.HideAsync([committed], Cancelled));
        Assert.Equal(0, (await Log.DescribeAsync(Cancelled)).Length);
    }

    [Fact]
    public async Task ReadLogs_WhileAllAreEmpty_WaitsUntilARecordATimeoutOrCancellation()
    {
        var idle = Client.GetLog(await sites.Source.CreateTopicAsync());
        (RecordLog, RecordRange)[] reads = [(idle, new()), (Log, new())];
        using var cancel = new CancellationTokenSource();
        var cancelled = Client.ReadLogsAsync(reads, Timeout.InfiniteTimeSpan, cancel.Token);
        var waiting = Client.ReadLogsAsync(reads, Timeout.InfiniteTimeSpan, Cancelled);

        var timedOut = await Client.ReadLogsAsync(reads, TimeSpan.FromMilliseconds(20), Cancelled);
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        await ProduceAsync(new(), [5]);

        Assert.Equal([0, 0], timedOut.Select(static page => page.Records.Count));
        Assert.Equal([0, 1], (await waiting.WaitAsync(Patience, Cancelled)).Select(static page => page.Records.Count));
    }

    [Fact]
    public async Task HiddenRecords_AreDeletedOnlyWithTheSettingAndOnceSubscriptionsAreDone()
    {
        var reports = await ProduceAsync(new() { ReportIds = true }, [1, 2, 3, 4]);
        var ids = reports.ConvertAll(static one => one.Id!.Value);
        await Client.Admin.CreateSubscriptionAsync(_topic, _topic, new() { From = StartPosition.Earliest }, Cancelled);
        Assert.Equal(3, await Log.HideAsync(ids[..3], Cancelled));
        Assert.Equal(4, (await sites.Source.DumpAsync(_topic)).Length);
        await using (var worker = Client.OpenWorker(_topic))
        {
            await worker.AckAsync(await Queues.QueueScene.ReceiveAsync(worker, 2), Cancelled);
        }

        var setting = new Dictionary<string, string> { [TopicSetting.HiddenRetentionTime] = "1ms" };
        await Client.Admin.AlterTopicAsync(_topic, setting, Cancelled);

        await UntilAsync(async () => (await Log.DescribeAsync(Cancelled)).FirstOffset >= 2);
        Assert.Equal(new(1, 2, 4, ids[3], ids[2]) { RecordsAdded = 4 }, await Log.DescribeAsync(Cancelled));
    }

    private ProducerRecord At(long timestamp) =>
        new(_topic, new byte[1]) { Timestamp = DateTimeOffset.FromUnixTimeMilliseconds(timestamp) };

    private async Task<List<DeliveryReport>> ProduceAsync(ProducerOptions options, long[] timestamps)
    {
        await using var producer = Client.CreateProducer(options);
        var reports = new List<DeliveryReport>();
        foreach (var timestamp in timestamps)
        {
            reports.Add(await producer.ProduceAsync(At(timestamp), Cancelled));
        }

        return reports;
    }

    private async Task<string> ReadAsync(RecordRange? range = null) => string.Join(
        ' ', await Log.ReadAsync(range ?? new(), Cancelled).Select(static one => one.Id).ToListAsync(Cancelled));
}
