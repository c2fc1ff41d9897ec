using ClusterLog.Client;
using ClusterLog.Protocol;
using static ClusterLog.Broker.Tests.Cluster.ReplaceableTopic;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>Clients that outlive their topic (rebuild = false) or their whole cluster (rebuild = true).</summary>
public sealed class RecreatedTopicTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Producer_FewerPartitions_FailsBufferedRecordsAndContinues(bool rebuild)
    {
        await using var topic = await StartAsync(partitions: 3);
        await using var producer = topic.Survivor.CreateProducer(new ProducerOptions { Linger = TimeSpan.FromSeconds(60) });
        await SendAsync(producer, "a", "b", "c", "d");
        var buffered = producer.ProduceAsync(ReplaceableTopic.Record("buffered"), Cancel);

        await topic.ReplaceAsync(rebuild);
        await producer.FlushAsync(Cancel);

        await FailsAsync(ErrorCode.TopicRecreated, buffered);
        await topic.WriteAsync("1", "2");
        await SendAsync(producer, "a", "b", "c", "d");
        Assert.Equal(["1", "2", "a", "b", "c", "d"], await topic.ReadAsync());
    }

    [Fact]
    public async Task Producer_RestoreBringsItsEarlierTopicBack_LosesNoAcknowledgedRecord()
    {
        await using var topic = await StartAsync();
        var first = topic.Id;
        await using var producer = topic.Survivor.CreateProducer();
        await SendAsync(producer, "saved");
        await topic.RestartAsync(static directory => Copy(directory, directory + "-backup"));
        await topic.ReplaceAsync(rebuild: false);
        await topic.Survivor.Admin.ListOffsetsAsync("t", StartPosition.Latest, Cancel);
        await SendAsync(producer, "rolled back");

        await topic.RestartAsync(static directory =>
        {
            Directory.Delete(directory, recursive: true);
            Directory.Move(directory + "-backup", directory);
        });

        await topic.Survivor.Admin.ListOffsetsAsync("t", StartPosition.Latest, Cancel);
        await topic.WriteAsync("newcomer");
        await SendAsync(producer, "survivor");
        Assert.Equal(["saved", "newcomer", "survivor"], await topic.ReadAsync());
        Assert.Equal(first, (await topic.Survivor.Admin.DescribeTopicAsync("t", Cancel)).Id);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Consumer_Fails_AndSubscriberReadsTheNewTopicFromItsStart(bool rebuild)
    {
        await using var topic = await StartAsync();
        await using var live = topic.Survivor.SubscribeAsync(["t"], Cancel).GetAsyncEnumerator(Cancel);
        var subscribed = live.MoveNextAsync().AsTask();
        while (!subscribed.IsCompleted)
        {
            await topic.WriteAsync("old");
        }

        var options = new ConsumeOptions { Topic = "t", WhenOutOfRange = OffsetResetPolicy.Latest };
        await using var plain = topic.Survivor.ConsumeAsync(options, Cancel).GetAsyncEnumerator(Cancel);
        Assert.True(await plain.MoveNextAsync());
        var stored = options with { TopicId = plain.Current.TopicId };

        await topic.ReplaceAsync(rebuild);
        await topic.WriteAsync([.. Enumerable.Range(0, 100).Select(static i => $"new {i}")]);

        // UnknownTopic if the machine is so slow that the topic is missing for seconds.
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => SkipOldAsync(plain));
        Assert.True(error.Code is ErrorCode.TopicRecreated or ErrorCode.UnknownTopic, error.Message);
        Assert.Equal("new 0", await SkipOldAsync(live));
        await FailsAsync(ErrorCode.TopicRecreated, topic.Survivor.ConsumeAsync(stored, Cancel).FirstAsync(Cancel).AsTask());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task GroupConsumer_ReadsTheNewTopicFromItsStart_AndOldOffsetsAreRefused(bool rebuild)
    {
        await using var topic = await StartAsync();
        var admin = topic.Survivor.Admin;
        await topic.WriteAsync("old");
        await admin.SetGroupOffsetsAsync("g", [new(new("t", 0), StartPosition.Earliest)], cancellationToken: Cancel);
        var exported = Assert.Single((await admin.DescribeGroupAsync("g", Cancel)).Partitions);
        await using var consumer = topic.Survivor.JoinGroup(
            new GroupConsumerOptions { Group = "g", Topics = ["t"], WhenNotCommitted = OffsetResetPolicy.Latest });
        await using var records = consumer.ConsumeAsync(Cancel).GetAsyncEnumerator(Cancel);
        Assert.True(await records.MoveNextAsync());
        var old = records.Current;

        await topic.ReplaceAsync(rebuild);
        await topic.WriteAsync("new 0", "new 1");

        Assert.Equal("new 0", await SkipOldAsync(records));
        await FailsAsync(ErrorCode.StaleEpoch, consumer.CommitAsync(old, Cancel));
        await consumer.CommitAsync(records.Current, Cancel);
        GroupPosition imported = new(exported.Partition, StartPosition.AtOffset(0)) { TopicId = exported.TopicId };
        await FailsAsync(ErrorCode.TopicRecreated, admin.SetGroupOffsetsAsync("copy", [imported], cancellationToken: Cancel));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Worker_OldLease_DoesNotSettleTheNewRecord(bool rebuild)
    {
        await using var topic = await StartAsync();
        await using var worker = topic.Survivor.OpenWorker("s");
        var old = await LeaseAsync("old");
        await topic.ReplaceAsync(rebuild);
        var current = await LeaseAsync("new");

        await Assert.ThrowsAsync<LeaseLostException>(() => worker.AckAsync([old with { Token = current.Token }], Cancel));
        await worker.AckAsync([current], Cancel);

        async Task<LeasedRecord> LeaseAsync(string text)
        {
            await topic.Survivor.Admin.CreateSubscriptionAsync("s", "t", cancellationToken: Cancel);
            await topic.WriteAsync(text);
            var leased = Assert.Single(await worker.ReceiveAsync(1, TimeSpan.FromMinutes(1), Cancel));
            Assert.Equal(text, TextOf(leased.Record));
            return leased;
        }
    }

    [Fact]
    public async Task Worker_TopicDeletedForGood_Fails()
    {
        await using var topic = await StartAsync();
        await using var client = new ClusterLogClient(new ClusterLogClientOptions
        {
            Bootstrap = topic.Survivor.Options.Bootstrap,
            RetryBackoffMin = TimeSpan.FromMilliseconds(5),
            RetryBackoffMax = TimeSpan.FromMilliseconds(20),
        });
        await client.Admin.CreateSubscriptionAsync("s", "t", cancellationToken: Cancel);
        await topic.WriteAsync("old");
        var handled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var working = client.WorkAsync("s", (_, _) => Task.FromResult(handled.TrySetResult()), cancellationToken: Cancel);
        await handled.Task.WaitAsync(Cancel);

        await client.Admin.DeleteTopicAsync("t", Cancel);

        // A failed lookup on the same client must not end the watch that the worker relies on.
        await FailsAsync(ErrorCode.UnknownTopic, client.GetAsync("t", "a"u8.ToArray(), Cancel));
        await FailsAsync(ErrorCode.UnknownTopic, working.WaitAsync(TimeSpan.FromMinutes(1), Cancel));
    }

    [Fact]
    public async Task Request_ReplyTopicRecreated_FailsWhilePendingAndWorksAfterwards()
    {
        await using var topic = await StartAsync();
        var client = topic.Survivor;
        await client.Admin.CreateTopicAsync("asks", 1, 1, Cancel);
        await client.Admin.CreateSubscriptionAsync("s", "asks", cancellationToken: Cancel);
        await client.Admin.CreateTopicAsync("unanswered", 1, 1, Cancel);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var responding = client.RespondAsync("s", static (ask, _) => Task.FromResult(ask.Record.Value!.Value), cancellationToken: stop.Token);
        var options = new RequestOptions { ReplyTopic = "t", Timeout = TimeSpan.FromMinutes(1) };
        Assert.Equal("1", TextOf(await client.RequestAsync("asks", "1"u8.ToArray(), options, Cancel)));
        var pending = client.RequestAsync("unanswered", "2"u8.ToArray(), options, Cancel);

        await topic.ReplaceAsync(rebuild: false);

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => pending);
        Assert.True(error.Code is ErrorCode.TopicRecreated or ErrorCode.UnknownTopic, error.Message);
        Assert.Equal("3", TextOf(await client.RequestAsync("asks", "3"u8.ToArray(), options, Cancel)));
        await stop.CancelAsync();
        await responding.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Get_WithStaleMetadata_FindsEveryKeyInTheNewTopic(bool rebuild)
    {
        await using var topic = await StartAsync(cleanup: "compact");

        // With one request at a time a client has no metadata watch.
        await using var client = new ClusterLogClient(new() { Bootstrap = topic.Survivor.Options.Bootstrap, RequestsInFlightMax = 1 });
        Assert.Null(await client.GetAsync("t", "a"u8.ToArray(), Cancel));
        var clusterId = await ClusterIdAsync(client);

        await topic.ReplaceAsync(rebuild, partitions: 3, cleanup: "compact");
        string[] keys = ["a", "b", "c", "d"];
        await topic.WriteAsync(keys);

        foreach (var key in keys)
        {
            Assert.Equal(key, TextOf(Assert.NotNull(await client.GetAsync("t", ReplaceableTopic.Record(key).Key!.Value, Cancel))));
        }

        Assert.Equal(rebuild, clusterId != await ClusterIdAsync(client));
    }

    private static async Task<string> ClusterIdAsync(ClusterLogClient client)
    {
        while (true)
        {
            if ((await client.Admin.GetClusterStatusAsync(Cancel)).UniqueId is { } id)
            {
                return id;
            }
        }
    }

    private static async Task FailsAsync(ErrorCode code, Task task) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<ClusterLogException>(() => task)).Code);

    private static Task SendAsync(Producer producer, params string[] texts) => Task.WhenAll(
        [.. texts.Select(text => producer.ProduceAsync(ReplaceableTopic.Record(text), Cancel)), producer.FlushAsync(Cancel)]);

    private static async Task<string> SkipOldAsync(IAsyncEnumerator<ConsumedRecord> records)
    {
        while (TextOf(records.Current) == "old")
        {
            Assert.True(await records.MoveNextAsync());
        }

        return TextOf(records.Current);
    }

    private static void Copy(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }
    }
}
