using System.Text;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Kafka.Tests.Growth;

/// <summary>Message ids in topics that have grown.</summary>
public sealed class GrownIdsTests(GrowingCluster cluster) : IClassFixture<GrowingCluster>
{
    /// <summary>Its hash moves it to partition 1 when a topic grows from one partition to two.</summary>
    private static readonly string Moving = Enumerable.Range(0, 100).Select(id => $"{id}")
        .First(id => KeyHash.PartitionOf(Encoding.UTF8.GetBytes(id), 2) == 1);

    [Theory]
    [InlineData(40, true)]
    [InlineData(3_000, false)]
    public async Task Resend_AfterTwoGrowths_IsADuplicateOfItsOriginal(int count, bool reportsIds)
    {
        var name = await cluster.CreateAsync();
        await using var producer = cluster.Native.CreateProducer(new() { ReportIds = reportsIds });
        var first = await SendAsync(producer, name, count);
        await cluster.GrowAsync(name, 2);
        var second = await SendAsync(producer, name, 2 * count);
        await cluster.GrowAsync(name, 4);

        var third = await SendAsync(producer, name, 3 * count);

        DeliveryReport[] originals = [.. first, .. second[count..], .. third[(2 * count)..]];
        Assert.DoesNotContain(originals, one => one.IsDuplicate);
        Assert.All([.. second[..count], .. third[..(2 * count)]], one => Assert.True(one.IsDuplicate));
        Assert.Equal(originals.Select(PlaceOf), third.Select(PlaceOf));
        var stored = (await cluster.ReadNativeAsync(name)).OrderBy(one => int.Parse(one.MessageId!, null));
        Assert.Equal(originals.Select(PlaceOf), stored.Select(one => (one.Partition, one.Offset)));
        Assert.All(originals, one => Assert.Equal(reportsIds, one.Id is not null));
        Assert.All(third.Zip(originals), pair => Assert.True(pair.First.Id is null || pair.First.Id == pair.Second.Id));

        static (TopicPartition, Offset) PlaceOf(DeliveryReport report) => (report.Partition, report.Offset);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Resend_OfARecordInAnOpenTransaction_FollowsItsOutcome(bool commits)
    {
        var name = await cluster.CreateAsync();
        await using var owner = cluster.Native.CreateTransactionalProducer(name);
        await using var transaction = await owner.BeginTransactionAsync(Cancelled);
        await transaction.ProduceAsync(new(name, "first"u8.ToArray()) { MessageId = Moving }, Cancelled);
        await cluster.GrowAsync(name, 2);
        await using var producer = cluster.Native.CreateProducer();

        var resending = producer.ProduceAsync(new(name, "second"u8.ToArray()) { MessageId = Moving }, Cancelled);
        await Task.WhenAny(resending, Task.Delay(300, Cancelled));
        Assert.False(resending.IsCompleted);
        await (commits ? transaction.CommitAsync(Cancelled) : transaction.AbortAsync(Cancelled));

        var report = await resending;
        Assert.Equal((commits, commits ? 0 : 1), (report.IsDuplicate, report.Partition.Partition));
    }

    [Fact]
    public async Task Id_ThatTheParentGotAfterTheSplit_IsNewInTheChild()
    {
        var name = await cluster.CreateAsync();
        await using var producer = cluster.Native.CreateProducer();
        await SendAsync(producer, name, 1);
        await cluster.GrowAsync(name, 2);
        var record = new ProducerRecord(name, "value"u8.ToArray()) { MessageId = "to each partition" };
        await producer.ProduceAsync(record with { Partition = 0 }, Cancelled);

        Assert.False((await producer.ProduceAsync(record with { Partition = 1 }, Cancelled)).IsDuplicate);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Ancestors_OnceTheirIdsHaveExpired_AreNoLongerAsked()
    {
        var name = await cluster.CreateAsync("deduplication.window=1s");
        await using var producer = cluster.Native.CreateProducer();
        var record = new ProducerRecord(name, "value"u8.ToArray()) { MessageId = Moving };
        await producer.ProduceAsync(record, Cancelled);
        await cluster.GrowAsync(name, 2);
        var child = cluster.Hosts[0].Metadata.Snapshot.Topics[name].Partitions[1];

        await UntilAsync(async () =>
        {
            await producer.ProduceAsync(record, Cancelled);
            return cluster.Services.Values.Any(broker => !broker.AncestorIds.MustBeAskedFor(child));
        });

        Assert.Contains(await cluster.ReadNativeAsync(name), one => one.Partition.Partition == 1);
    }

    private static Task<DeliveryReport[]> SendAsync(Producer producer, string name, int count) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(async id =>
            await producer.ProduceAsync(new(name, "value"u8.ToArray()) { MessageId = $"{id}" }, Cancelled)));
}
