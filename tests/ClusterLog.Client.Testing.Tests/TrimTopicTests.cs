using ClusterLog.Protocol;

namespace ClusterLog.Client.Testing.Tests;

/// <summary>Trimming and purging topics, with real brokers.</summary>
public sealed class TrimTopicTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Trim_ByOffsetTimeAndPurge_DeletesWork_AndKeepsOffsetsAndMessageIds()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["t"], PartitionsDefault = 2 }, Cancelled);
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer();
        var (admin, start) = (client.Admin, new DateTimeOffset(2020, 1, 1, 0, 0, 0, TimeSpan.Zero));
        await admin.CreateSubscriptionAsync("work", "t", cancellationToken: Cancelled);
        for (var i = 0; i < 9; i++)
        {
            await producer.ProduceAsync(Record(i), Cancelled);
        }

        Assert.Equal(ErrorCode.OffsetOutOfRange, (await Assert.ThrowsAsync<ClusterLogException>(() => TrimAsync(At(5)))).Code);
        Assert.Equal(ErrorCode.UnknownPartition, (await Assert.ThrowsAsync<ClusterLogException>(() => TrimAsync(At(1), 2))).Code);
        Assert.Equal("0 0", await TrimAsync(StartPosition.AtTimestamp(DateTimeOffset.UnixEpoch.AddMilliseconds(-1))));
        Assert.Equal("2", await TrimAsync(At(2), 1));
        Assert.Equal("1 2", await TrimAsync(At(1)));
        Assert.Equal("3 3", await TrimAsync(StartPosition.AtTimestamp(start.AddHours(6))));
        Assert.Equal(3, (await admin.PeekAsync("work", cancellationToken: Cancelled)).Count);

        await admin.PurgeTopicAsync("t", cancellationToken: Cancelled);
        Assert.Empty(await admin.PeekAsync("work", cancellationToken: Cancelled));
        Assert.True((await producer.ProduceAsync(Record(0), Cancelled)).IsDuplicate);
        Assert.Equal(new Offset(5), (await producer.ProduceAsync(Record(10), Cancelled)).Offset);

        ProducerRecord Record(int i) => new("t", new byte[1]) { Partition = i % 2, Timestamp = start.AddHours(i), MessageId = $"{i}" };

        static StartPosition At(long offset) => StartPosition.AtOffset(offset);

        async Task<string> TrimAsync(StartPosition before, int? partition = null) =>
            string.Join(' ', (await admin.TrimTopicAsync("t", before, partition, Cancelled)).Select(static one => one.Offset!.Value.Value));
    }

    [Fact]
    public async Task Trim_PastACommittedOffset_FailsTheGroup_OrReportsTheSkip()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["t"], PartitionsDefault = 1 }, Cancelled);
        await using var client = cluster.CreateClient();
        await ProduceAsync(client, 6);
        await client.Admin.SetGroupOffsetsAsync("g", [new(new("t", 0), StartPosition.AtOffset(1))], cancellationToken: Cancelled);
        await client.Admin.TrimTopicAsync("t", StartPosition.AtOffset(4), cancellationToken: Cancelled);

        var skipped = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        Assert.Equal(ErrorCode.OffsetOutOfRange, (await Assert.ThrowsAnyAsync<ClusterLogException>(() => FirstAsync(OffsetResetPolicy.Fail))).Code);
        Assert.Equal(4, await FirstAsync(OffsetResetPolicy.Earliest));
        Assert.Equal(3, await skipped.Task.WaitAsync(Cancelled));

        async Task<long> FirstAsync(OffsetResetPolicy policy)
        {
            await using var consumer = client.JoinGroup(
                new() { Group = "g", Topics = ["t"], WhenOutOfRange = policy, OnReset = reset => skipped.TrySetResult(reset.Skipped) });
            return (await consumer.ConsumeAsync(Cancelled).FirstAsync(Cancelled)).Offset.Value;
        }
    }

    [Fact]
    public async Task TrimOrSeek_ToEarliest_KeepsDelayedWorkBelowTheEarliestOffset()
    {
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["t"], PartitionsDefault = 1 }, Cancelled);
        await using var client = cluster.CreateClient();
        var admin = client.Admin;
        await admin.CreateSubscriptionAsync("work", "t", cancellationToken: Cancelled);
        await admin.AlterTopicAsync("t", new Dictionary<string, string> { ["depth.records"] = "2", ["overflow"] = "drop-oldest" }, Cancelled);
        await ProduceAsync(client, 1, TimeSpan.FromDays(1));
        await ProduceAsync(client, 4);
        while ((await admin.ListOffsetsAsync("t", StartPosition.Earliest, Cancelled))[0].Offset == new Offset(0))
        {
            await Task.Delay(20, Cancelled);
        }

        await admin.TrimTopicAsync("t", StartPosition.Earliest, cancellationToken: Cancelled);
        Assert.Single(await admin.PeekAsync("work", new PeekOptions { State = WorkState.Delayed }, Cancelled));
        await admin.SeekSubscriptionAsync("work", StartPosition.Earliest, new SeekOptions { SkipEarlier = true }, Cancelled);
        Assert.Single(await admin.PeekAsync("work", new PeekOptions { State = WorkState.Delayed }, Cancelled));
    }

    private static async Task ProduceAsync(ClusterLogClient client, int count, TimeSpan? delay = null)
    {
        await using var producer = client.CreateProducer();
        for (var i = 0; i < count; i++)
        {
            await producer.ProduceAsync(new ProducerRecord("t", new byte[1]) { DeliverAfter = delay }, Cancelled);
        }
    }
}
