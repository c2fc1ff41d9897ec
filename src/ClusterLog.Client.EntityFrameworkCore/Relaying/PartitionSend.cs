using System.Buffers;
using System.Collections.Concurrent;
using ClusterLog.Client.EntityFrameworkCore.Model;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Producing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.EntityFrameworkCore.Relaying;

/// <summary>
/// Sends one partition's rows of a round, one batch at a time. A batch is stored whole or not at all, so no row can
/// overtake an earlier one. A refused batch is bisected down to the rows at fault.
/// </summary>
/// <param name="compacted">When each topic last refused message ids. Shared by all sends.</param>
internal sealed class PartitionSend(
    Producer producer, TopicPartition partition, Fence fence, ConcurrentDictionary<string, long> compacted)
{
    private const int BatchBytesMax = 1 << 20;
    private static readonly TimeSpan CompactionMemory = TimeSpan.FromMinutes(1);

    private CompressionType _compression = producer.Options.Compression;
    private int _sequence;

    public SendResult Result { get; } = new();

    /// <inheritdoc cref="ProduceRequest.PartitionCount"/>
    public int PartitionCount { get; init; }

    private ClusterAccess Access => producer.Access;

    /// <exception cref="ClusterLogException">The remaining rows must be sent again, under a new epoch.</exception>
    public async Task SendAsync(OutboxRow[] rows, CancellationToken cancellationToken)
    {
        rows = Array.FindAll(rows, row => !Result.IsBlocked(row));
        if (rows.Length == 0)
        {
            return;
        }

        var fits = rows.Length == 1 || rows.Sum(static row => (long)row.Record.Length) <= BatchBytesMax;
        if (!fits || !await TrySendAsync(rows, cancellationToken).ConfigureAwait(false))
        {
            await SendAsync(rows[..(rows.Length / 2)], cancellationToken).ConfigureAwait(false);
            await SendAsync(rows[(rows.Length / 2)..], cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Whether the error is about the records or the right to send them, so that resending does not help.
    /// </summary>
    private static bool IsRefusal(ClusterLogException error) => !error.IsOutcomeUnknown && error.Code
        is ErrorCode.RecordTooLarge or ErrorCode.KeyRequired or ErrorCode.InvalidBatch or ErrorCode.InvalidArgument
        or ErrorCode.FeatureLevelTooLow or ErrorCode.AccessDenied or ErrorCode.SchemaViolation;

    /// <returns>False if the batch must be split.</returns>
    private async Task<bool> TrySendAsync(OutboxRow[] rows, CancellationToken cancellationToken)
    {
        var omitsIds = compacted.TryGetValue(partition.Topic, out var refusedAt)
            && Access.Time.GetElapsedTime(refusedAt) < CompactionMemory;
        try
        {
            await ProduceAsync(rows, omitsIds, cancellationToken).ConfigureAwait(false);
            _sequence += rows.Length;
            Result.Stored.AddRange(rows);
            return true;
        }
        catch (ClusterLogException error) when (!omitsIds && RecordRule.Of(error) is { ForbidsDelivery: true })
        {
            compacted[partition.Topic] = Access.Time.GetTimestamp();
        }
        catch (ClusterLogException error)
            when (error.Code == ErrorCode.UnsupportedCompression && _compression != CompressionType.None)
        {
            _compression = CompressionType.None;
        }
        catch (ClusterLogException error) when (IsRefusal(error))
        {
            if (rows.Length > 1 && error.Code != ErrorCode.AccessDenied)
            {
                return false;
            }

            Result.Refuse(rows, error.Code, error.Message);
            return true;
        }

        return await TrySendAsync(rows, cancellationToken).ConfigureAwait(false);
    }

    private async Task ProduceAsync(OutboxRow[] rows, bool omitsIds, CancellationToken cancellationToken)
    {
        // Returned to the pool only after a response: a connection may still be reading an abandoned request.
        var builder = new RecordBatchBuilder(rows.Sum(static row => row.Record.Length));
        foreach (var record in rows.Select(OutboxRecords.Decode))
        {
            var delivery = omitsIds ? record.Delivery with { MessageId = "" } : record.Delivery;
            builder.Append(record.Timestamp, record.Key, record.Value, record.Headers, delivery);
        }

        builder.Compress(_compression);
        var batch = new ReadOnlySequence<byte>(builder.Build(fence.ProducerId, fence.Epoch, _sequence));
        var request = new ProduceRequest(partition.Topic, partition.Partition, Acks.All, Access.BrokerTimeoutMs, batch)
        {
            TopicId = rows[0].TopicId.GetValueOrDefault(),
            PartitionCount = PartitionCount,
        };
        var response = await DirectProduce.SendAsync(Access, request, rows.Length, fence.ValidUntil, cancellationToken)
            .ConfigureAwait(false);
        builder.Dispose();

        // No sequence is ever sent twice. Unless the message ids explain a duplicate, other records used this epoch.
        var areIdsKnown = response.Offsets.Count == rows.Length && response.Offsets.All(static offset => offset < 0);
        if (response.Duplicate && !areIdsKnown)
        {
            throw new ClusterLogException(ErrorCode.ProducerFenced, $"Epoch {fence.Epoch} was already used.");
        }
    }
}
