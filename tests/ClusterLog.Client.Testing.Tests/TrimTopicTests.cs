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
}
