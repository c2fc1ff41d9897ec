using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using ClusterLog.Client.Producing;
using ClusterLog.Client.Records;
using ClusterLog.Client.Redrives;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.EntityFrameworkCore.Model;

/// <summary>Converts between records and outbox rows.</summary>
internal static class OutboxRecords
{
    private static long _lastOrdinal;

    /// <summary>Validates a record, and fixes its message id and times.</summary>
    public static OutboxRow ToRow(ProducerRecord record, DateTimeOffset now)
    {
        ArgumentException.ThrowIfNullOrEmpty(record.Topic, nameof(record));
        ArgumentOutOfRangeException.ThrowIfNegative(record.Partition ?? 0, nameof(record.Partition));
        if (!TopicName.IsValid(record.Topic))
        {
            throw new ClusterLogException(
                ErrorCode.InvalidTopicName, $"'{PrintableText.Shorten(record.Topic)}' is not a valid topic name.");
        }

        var id = record.MessageId ?? Guid.NewGuid().ToString();
        var key = record.Key ?? Encoding.UTF8.GetBytes(id);
        var encoded = Encode(record with { MessageId = id }, now);
        return new OutboxRow
        {
            Topic = record.Topic,
            MessageId = id,
            OrderingKey = OrderingKeyOf(record.Topic, key.Span),
            PartitionHash = (int)(KeyHash.Compute(key.Span) & int.MaxValue),
            RequestedPartition = record.Partition,
            Record = encoded,
            Size = encoded.Length,
            CreatedAt = now.UtcDateTime,
            Ordinal = Interlocked.Increment(ref _lastOrdinal),
        };
    }

    /// <exception cref="ClusterLogException">The row's bytes are damaged.</exception>
    public static BatchRecord Decode(OutboxRow row) =>
        RecordBatchReader.TryOpen(row.Record, out var reader).IsValid && reader.TryRead(out var record)
            ? record
            : throw new ClusterLogException(ErrorCode.InvalidBatch, $"Outbox row {row.Id} holds no valid record.");

    /// <summary>The record as the application added it, for a <see cref="Partitioner"/>.</summary>
    public static ProducerRecord ToRecord(OutboxRow row)
    {
        var record = Decode(row);
        return new ProducerRecord(row.Topic, record.Value)
        {
            Key = record.Key,
            Timestamp = DateTimeOffset.FromUnixTimeMilliseconds(record.Timestamp),
            Headers = [.. record.Headers.Select(static header => new RecordHeader(header.Key, header.Value))],
            Delivery = record.Delivery,
        };
    }

    private static byte[] Encode(ProducerRecord record, DateTimeOffset now)
    {
        var headers = RecordHeaders.ToWire(
        [
            .. (record.Headers ?? []).Where(static header => header.Name != RecordIdentities.Header),
            RecordHeader.Text(RecordIdentities.Header, $"{record.Topic}/{record.MessageId}"),
        ]);

        // The relay checks the topic's own limit. A record above this one fits no topic.
        var bytes = RecordHeaders.BytesMaxOf(record, headers);
        if (bytes > ProtocolLimits.LargeRecordBytesMax)
        {
            throw new ClusterLogException(
                ErrorCode.RecordTooLarge,
                $"The record is about {bytes} bytes, but no topic accepts more than "
                + $"{ProtocolLimits.LargeRecordBytesMax}.");
        }

        using var builder = new RecordBatchBuilder((int)bytes);
        var timestamp = (record.Timestamp ?? now).ToUnixTimeMilliseconds();
        builder.Append(timestamp, record.Key, record.Value, headers, record.Schedule(now).Delivery);
        return builder.Build().ToArray();
    }

    private static long OrderingKeyOf(string topic, ReadOnlySpan<byte> key) =>
        BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData([.. Encoding.UTF8.GetBytes(topic), (byte)'/', .. key]));
}
