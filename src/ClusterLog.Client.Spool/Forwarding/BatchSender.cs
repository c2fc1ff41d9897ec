using System.Buffers;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Producing;
using ClusterLog.Client.Spool.Files;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Spool.Forwarding;

/// <summary>Stores one partition's share of a round. It can be repeated from the start after any interruption.</summary>
/// <remarks>
/// Every batch has its own producer epoch and starts at sequence 0, so no per-partition state is saved. A refused batch is bisected
/// down to the records at fault, and the parts are numbered in preorder. On a repeat, the partition reports the last stored part as a
/// duplicate and fences all earlier ones. A fenced part may contain the last stored one, so it is bisected too; a fenced single record
/// was stored or set aside before.
/// </remarks>
internal sealed class BatchSender(
    ClusterAccess access, CompressionType compression, RejectedStore rejected, Round round, RoundPlan plan, TopicPartition partition)
{
    private int _settled;

    /// <summary>The number of nodes in the bisection tree of a batch.</summary>
    public static int EpochsFor(int records) => (2 * records) - 1;

    /// <returns>The records that must be partitioned again, because the topic has grown. None is stored.</returns>
    public async Task<int[]> SendAsync(int[] indexes, CancellationToken cancellationToken)
    {
        if (!plan.Topics.TryGetValue(partition.Topic, out var route))
        {
            rejected.Add(round, indexes, new(ErrorCode.UnknownTopic, $"Topic '{partition.Topic}' does not exist."));
        }
        else if (partition.Partition >= route.Partitions)
        {
            rejected.Add(round, indexes, new(ErrorCode.UnknownPartition, $"Topic '{partition.Topic}' has no partition {partition.Partition}."));
        }
        else
        {
            try
            {
                await BisectAsync(indexes, plan.Epoch, cancellationToken).ConfigureAwait(false);
            }
            catch (ClusterLogException error) when (error.Code == ErrorCode.StalePartitionCount)
            {
                return indexes[_settled..];
            }
        }

        return [];
    }

    private async Task BisectAsync(ArraySegment<int> indexes, int epoch, CancellationToken cancellationToken)
    {
        try
        {
            await ProduceAsync(indexes, epoch, compression, cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (!error.IsOutcomeUnknown && error.Code
            is ErrorCode.ProducerFenced or ErrorCode.RecordTooLarge or ErrorCode.KeyRequired or ErrorCode.InvalidBatch
            or ErrorCode.SchemaViolation)
        {
            if (indexes.Count / 2 is > 0 and var half)
            {
                await BisectAsync(indexes[..half], epoch + 1, cancellationToken).ConfigureAwait(false);
                await BisectAsync(indexes[half..], epoch + 1 + EpochsFor(half), cancellationToken).ConfigureAwait(false);
            }
            else if (error.Code != ErrorCode.ProducerFenced)
            {
                rejected.Add(round, indexes, error);
            }
        }

        _settled = indexes.Offset + indexes.Count;
    }

    private async Task ProduceAsync(ArraySegment<int> indexes, int epoch, CompressionType codec, CancellationToken cancellationToken)
    {
        // Returned to the pool only on success: a connection may still be reading an abandoned request.
        var builder = new RecordBatchBuilder(RecordBatchHeader.Size + (round.Bytes / round.Records.Count * indexes.Count));
        foreach (var index in indexes)
        {
            var record = round.Records[index];
            builder.Append(record.Timestamp, record.Key, record.Value, record.Headers, record.Delivery);
        }

        builder.Compress(codec);
        var batch = new ReadOnlySequence<byte>(builder.Build(plan.ProducerId, epoch, baseSequence: 0));
        var request = new ProduceRequest(partition.Topic, partition.Partition, Acks.All, access.BrokerTimeoutMs, batch)
        {
            TopicId = plan.Topics[partition.Topic].Id,
            PartitionCount = plan.Topics[partition.Topic].Partitions,
        };
        try
        {
            await DirectProduce.SendAsync(access, request, indexes.Count, cancellationToken).ConfigureAwait(false);
            builder.Dispose();
        }
        catch (ClusterLogException error) when (builder.IsCompressed && error.Code == ErrorCode.UnsupportedCompression)
        {
            await ProduceAsync(indexes, epoch, CompressionType.None, cancellationToken).ConfigureAwait(false);
        }
    }
}
