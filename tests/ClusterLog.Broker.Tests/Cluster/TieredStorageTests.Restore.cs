using System.Buffers;
using ClusterLog.Client;
using ClusterLog.Client.Producing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Cluster;

/// <content>Restoring a tiered topic.</content>
public sealed partial class TieredStorageTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Import_WithALongLocalRetention_WaitsForTheStoreAndKeepsNothingOnDisk(bool keepsAges)
    {
        await StartMountedAsync(brokers: 1);
        await _cluster.WaitUntilLevelAsync(FeatureLevel.Resilience, Token);
        await AlterAsync("remote.storage=true local.retention.time=1d retention.time=7d segment.bytes=4KiB");
        await using (var producer = _client.CreateProducer())
        {
            await producer.ProduceAsync(Record(0, padding: 20_000) with { MessageId = "a" }, Token);
            await producer.ProduceAsync(Record(1, padding: 20_000) with { MessageId = "b" }, Token);
        }

        long? appendedAt = null;
        await UntilAsync(static partition => partition.Ages.TimeAt(1) is not null);
        await UntilAsync(partition => (appendedAt = partition.Ages.TimeAt(0)) is not null);
        var (metadata, state, batches) = await ExportAsync();
        await _client.Admin.DeleteTopicAsync("t", Token);
        _mounts[1].Root = Elsewhere;
        await _mounts[1].WaitForMissesAsync("/adopted", Token);
        var restore = new RestoreClusterRequest(1, metadata, ["t"], "t", 0, Finish: false);
        var begun = await CallAsync<RestoreClusterRequest, RestoreClusterResponse>(restore);
        var import = new ImportPartitionRequest("t", 0, begun.Topics[0].Id, begun.MetadataVersion, [], default, 0);
        var smuggled = await Assert.ThrowsAsync<ClusterLogException>(() =>
            CallAsync<ImportPartitionRequest, ImportPartitionResponse>(import with { Batches = [MalformedKafka()] }));
        Assert.Contains("backups hold only native batches", smuggled.Message, StringComparison.Ordinal);

        await CallAsync<ImportPartitionRequest, ImportPartitionResponse>(import with { Batches = [batches[0]] });
        var connection = await _client.Access.Connections.GetAsync(_client.Access.Metadata.GetCandidates()[0]);
        import = import with { Batches = batches };
        var refusal = await Assert.ThrowsAsync<ClusterLogException>(async () =>
            await connection.SendAsync<ImportPartitionRequest, ImportPartitionResponse>(
                import, TimeSpan.FromMinutes(1), Token));
        Assert.Equal(ErrorCode.TooManyRequests, refusal.Code);
        Assert.Contains("wait for the object store", refusal.Message, StringComparison.Ordinal);
        _mounts[1].Root = Store;
        await CallAsync<ImportPartitionRequest, ImportPartitionResponse>(import);
        await CallAsync<ImportPartitionRequest, ImportPartitionResponse>(
            import with { State = state, KeepsAges = keepsAges });
        await UntilAsync(static partition => partition.Replica.Log.FirstOffset == 2);
        await CallAsync<RestoreClusterRequest, RestoreClusterResponse>(restore with { Finish = true });

        long? restoredAt = null;
        await UntilAsync(partition => (restoredAt = partition.Ages.TimeAt(0)) is not null);
        Assert.Equal(keepsAges ? 0 : 1, Nullable.Compare(restoredAt, appendedAt));
        Assert.Equal([Value(0).PadRight(20_000), Value(1).PadRight(20_000)], await ReadAsync("t"));
    }

    // Its header and checksums are valid, and its record is not.
    private static ReadOnlySequence<byte> MalformedKafka()
    {
        var batch = new byte[KafkaBatch.RecordsAt + KafkaRecord.BytesMin];
        var header = new RecordBatchHeader
        {
            Length = batch.Length,
            FormatVersion = RecordBatchHeader.CurrentFormatVersion,
            Attributes = BatchAttributes.Kafka,
            RecordCount = 1,
        };
        KafkaBatch.WriteHead(batch, header, 0, [], Crc32C.Compute(batch.AsSpan(KafkaBatch.RecordsAt)));
        return new(batch);
    }

    private async Task<(ReadOnlySequence<byte>, ReadOnlySequence<byte>, List<ReadOnlySequence<byte>>)> ExportAsync()
    {
        var cluster = await CallAsync<ExportClusterRequest, ExportClusterResponse>(new());
        var id = cluster.Topics[0].Id;
        var progress = await CallAsync<ExportPartitionRequest, ExportPartitionResponse>(
            new("t", 0, id, ExportStep.Progress, 1));
        List<ReadOnlySequence<byte>> batches = [];
        while (batches.Count < 2)
        {
            var read = await CallAsync<ExportRecordsRequest, FetchResponse>(new("t", 0, id, batches.Count, 1 << 20));
            batches.AddRange(read.Partitions[0].Batches);
        }

        return (cluster.State, progress.State, batches);
    }

    private Task<TResponse> CallAsync<TRequest, TResponse>(TRequest request)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse> =>
        new CoordinatorClient(_client.Access, "t").CallAsync<TRequest, TResponse>(request, Token);
}
