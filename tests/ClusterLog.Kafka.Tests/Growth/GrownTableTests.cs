using System.Text;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Kafka.Tests.Growth;

/// <summary>Native consumers and lookups agree on a grown compacted topic, whatever is trimmed.</summary>
public sealed class GrownTableTests(GrowingCluster cluster) : IClassFixture<GrowingCluster>
{
    /// <summary>Keys that a growth to 2 partitions moves to partition 1.</summary>
    private static readonly string[] Moved =
        [.. Enumerable.Range(0, 20).Select(i => $"k{i}").Where(key => KeyHash.PartitionOf(Bytes(key), 2) == 1)];

    private string _name = "";

    [Fact]
    public async Task Consume_AfterTwoGrowthsAndCompaction_RebuildsTheTable()
    {
        _name = await cluster.CreateAsync("cleanup=compact");
        var options = new ConsumeOptions { Topic = _name, PartitionFetchBytesMax = 1 };
        var following = cluster.Native.ConsumeAsync(options, Cancelled)
            .Where(record => Text(record.Value) == "last").Take(Moved.Length).CountAsync(Cancelled);
        foreach (var partitions in (int[])[2, 4])
        {
            await WriteAsync(Moved, "replaced");
            await WriteAsync(Moved, value: null);
            await cluster.GrowAsync(_name, partitions);
        }

        await WriteAsync(Moved, "last");

        Assert.Equal(Moved.Length, await following);
        Assert.Equal(Moved.Select(_ => "last"), await ReadTableAsync(Moved));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task ConsumeUntilEnd_TransactionIsOpenAcrossAGrowth_ReadsTheChildAfterIt(bool commits)
    {
        _name = await cluster.CreateAsync();
        await WriteAsync([Moved[0]], "a");
        await using var producer = cluster.Native.CreateTransactionalProducer(NewName());
        await using var transaction = await producer.BeginTransactionAsync(Cancelled);
        await transaction.ProduceAsync(new(_name, Bytes("b")) { Partition = 0 }, Cancelled);
        await WriteAsync([Moved[0]], "c");
        await cluster.GrowAsync(_name, 2);
        await WriteAsync([Moved[0]], "d");

        var values = "";
        await foreach (var record in cluster.Native.ConsumeAsync(new() { Topic = _name, UntilEnd = true }, Cancelled))
        {
            values += Text(record.Value);
            if (values == "a")
            {
                await (commits ? transaction.CommitAsync(Cancelled) : transaction.AbortAsync(Cancelled));
            }
        }

        Assert.Equal(commits ? "abcd" : "acd", values);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Trim_OfAChild_IsRefusedUntilItsParentIsTrimmed()
    {
        await CreateTableAsync("cleanup=compact,delete");

        var refusal = await Assert.ThrowsAsync<ClusterLogException>(() => PurgeAsync(partition: 1));

        Assert.Contains($"Trim {_name}/0 to offset 3", refusal.Message, StringComparison.Ordinal);
        await AssertTableAsync("new", null, "old");
        await PurgeAsync(partition: null);
        await AssertTableAsync(null, null, null);
    }

    [Fact]
    public async Task Retention_OfAChild_WaitsUntilItsParentIsTrimmed()
    {
        await CreateTableAsync("cleanup=compact,delete");
        await WriteAsync([Moved[0]], new string('x', 1 << 19));
        await WriteAsync([Moved[0]], "new");
        var control = await cluster.CreateAsync("retention.bytes=64KiB");
        await AlterAsync("retention.bytes", "64KiB");

        // The control topic gets its records later, and loses them to the same limit.
        await using var producer = cluster.Native.CreateProducer();
        await producer.ProduceAsync(new(control, Bytes("old")), Cancelled);
        await producer.ProduceAsync(new(control, new byte[1 << 19]), Cancelled);
        await UntilAsync(async () => await StartOfAsync(control, 0) > 0);

        await AssertTableAsync("new", null, "old");
        await PurgeAsync(partition: 0);
        await UntilAsync(async () => await StartOfAsync(_name, 1) > 0);
        Assert.Null(await cluster.Native.GetAsync(_name, Bytes(Moved[1]), Cancelled));
    }

    [Fact]
    public async Task Compaction_OfATopicWhoseChildWasTrimmedFirst_IsRefused()
    {
        await CreateTableAsync("cleanup=delete");
        await PurgeAsync(partition: 1);

        var refusal = await Assert.ThrowsAsync<ClusterLogException>(() => AlterAsync("cleanup", "compact"));

        Assert.Contains($"Trim {_name}/0 to offset 3", refusal.Message, StringComparison.Ordinal);
        await PurgeAsync(partition: 0);
        await AlterAsync("cleanup", "compact");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Get_InATrimmedChild_FindsTheParentsRecordWhateverTheIndexHasSeen(bool isIndexedBeforeTheTrim)
    {
        await CreateTableAsync(isIndexedBeforeTheTrim ? "cleanup=compact" : "cleanup=delete");
        if (isIndexedBeforeTheTrim)
        {
            await AssertTableAsync("new", null, "old");
        }

        await PurgeAsync(partition: null);
        await WriteAsync(Moved[..3], "late", partition: 0);
        await AlterAsync("cleanup", "compact");

        await AssertTableAsync("late", "late", "late");
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static string? Text(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } present ? Encoding.UTF8.GetString(present.Span) : null;

    /// <summary>The parent has three keys. The child replaces the first, and deletes the second.</summary>
    private async Task CreateTableAsync(string cleanup)
    {
        _name = await cluster.CreateAsync(cleanup, "compaction.lag.min=1h");
        await WriteAsync(Moved[..3], "old");
        await cluster.GrowAsync(_name, 2);
        await WriteAsync([Moved[1]], value: null);
        await WriteAsync([Moved[0]], "new");
    }

    private async Task AssertTableAsync(params string?[] expected)
    {
        Assert.Equal(expected, await ReadTableAsync(Moved[..3]));
        foreach (var (key, value) in Moved.Zip(expected))
        {
            Assert.Equal(value, Text((await cluster.Native.GetAsync(_name, Bytes(key), Cancelled))?.Value));
        }
    }

    private async Task<string?[]> ReadTableAsync(string[] keys)
    {
        var table = new Dictionary<string, string?>();
        var options = new ConsumeOptions { Topic = _name, UntilEnd = true, PartitionFetchBytesMax = 1 };
        await foreach (var record in cluster.Native.ConsumeAsync(options, Cancelled))
        {
            table[Text(record.Key)!] = Text(record.Value);
        }

        return Array.ConvertAll(keys, table.GetValueOrDefault);
    }

    private async Task WriteAsync(string[] keys, string? value, int? partition = null)
    {
        await using var producer = cluster.Native.CreateProducer();
        foreach (var key in keys)
        {
            var record = value is null ? ProducerRecord.Deletion(_name, Bytes(key)) : new(_name, Bytes(value));
            await producer.ProduceAsync(record with { Key = Bytes(key), Partition = partition }, Cancelled);
        }
    }

    private async Task PurgeAsync(int? partition) =>
        await cluster.Native.Admin.PurgeTopicAsync(_name, partition, Cancelled);

    private async Task AlterAsync(string setting, string value)
    {
        var change = new Dictionary<string, string> { [setting] = value };
        await cluster.Native.Admin.AlterTopicAsync(_name, change, Cancelled);
        await cluster.SettleAsync();
    }

    private async Task<long?> StartOfAsync(string topic, int partition) =>
        (await cluster.Native.Admin.DescribeTopicAsync(topic, Cancelled)).Partitions[partition].EarliestOffset?.Value;
}
