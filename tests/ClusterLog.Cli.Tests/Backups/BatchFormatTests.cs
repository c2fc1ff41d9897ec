using ClusterLog.Backup;
using ClusterLog.Client;
using ClusterLog.Client.Producing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Cli.Tests.Backups;

public sealed class BatchFormatTests : BackupTestBase
{
    [Fact]
    public async Task Restore_OfCompressedBatches_StoresEachInItsCodec()
    {
        var codecs = Enum.GetValues<CompressionType>();
        foreach (var codec in codecs)
        {
            await using var producer = Client.CreateProducer(new() { Compression = codec });
            await producer.ProduceAsync(Record(new string('x', 1000)), Token);
        }

        await BackupAsync("create");
        await ReplaceClusterAsync();
        await BackupAsync("restore");

        Assert.Equal(string.Join(' ', codecs.Select((_, offset) => offset + new string('x', 1000))), await ReadAsync());
        var fetched = await new CoordinatorClient(Client.Access, "t").CallAsync<FetchRequest, FetchResponse>(
            new(0, 1, 1 << 20, [new("t", 0, 0, 1 << 20)]), Token);
        Assert.Equal(codecs, fetched.Partitions[0].Batches.Select(batch =>
        {
            Assert.True(RecordBatchHeader.TryRead(batch.FirstSpan, out var header));
            return header.Attributes.Compression;
        }));
    }

    [Fact]
    public void RequireNative_OfABatchThatTheBrokerDidNotConvert_NamesItsPartitionAndOffset()
    {
        var source = new SourcePartition(Client.Access, new("orders", Guid.Empty, 0, 4, 0), number: 3, holdId: 1);
        var header = new RecordBatchHeader { BaseOffset = 40, Attributes = BatchAttributes.Kafka };

        var refusal = Assert.Throws<ClusterLogException>(() => PartitionBackup.RequireNative(header, source));

        Assert.Equal((ErrorCode.CorruptBatch, false), (refusal.Code, refusal.IsTransient));
        Assert.Contains("offset 40 of orders/3 cannot be backed up", refusal.Message, StringComparison.Ordinal);
    }
}
