using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using System.IO.Hashing;
using System.Text;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using DotNext.Buffers;

namespace ClusterLog.Links.Tests.KafkaSources;

/// <summary>A batch as a Kafka broker serves it. A record's timestamp is 1000 plus its offset.</summary>
internal sealed record TestBatch(params long[] Offsets)
{
    public const int AppendTime = 0x08, Transactional = 0x10, Control = 0x20, DeleteHorizon = 0x40;

    public long First { get; init; } = Offsets.FirstOrDefault();

    public long Last { get; init; } = Offsets.LastOrDefault();

    public long BaseTimestamp { get; init; } = 1000 + Offsets.FirstOrDefault();

    public long? Timestamp { get; init; }

    public int Attributes { get; init; }

    public CompressionType Codec { get; init; }

    public long Producer { get; init; } = -1;

    public int Epoch { get; init; }

    public byte[]? Key { get; init; }

    public byte[]? Value { get; init; } = "v"u8.ToArray();

    public (string Name, string? Value)[] Headers { get; init; } = [];

    public static TestBatch Marker(long offset, long producer, bool commits) => new(offset)
    {
        Attributes = Transactional | Control,
        Producer = producer,
        Key = [0, 0, 0, (byte)(commits ? 1 : 0)],
    };

    public static byte[] Join(params TestBatch[] batches) => [.. batches.SelectMany(batch => batch.Encode())];

    /// <summary>A message of format 0 or 1.</summary>
    public static byte[] Legacy(long offset, sbyte magic, byte[] value, int attributes = 0, long timestamp = 7)
    {
        var body = new ArrayBufferWriter<byte>();
        var writer = new KafkaWriter(body);
        writer.Write(magic);
        writer.Write((sbyte)attributes);
        if (magic == 1)
        {
            writer.Write(timestamp);
        }

        writer.WriteCount(-1);
        writer.WriteBytes(value);
        byte[] message = [.. new byte[16], .. body.WrittenSpan];
        BinaryPrimitives.WriteInt64BigEndian(message, offset);
        BinaryPrimitives.WriteInt32BigEndian(message.AsSpan(8), message.Length - 12);
        BinaryPrimitives.WriteUInt32BigEndian(message.AsSpan(12), Crc32.HashToUInt32(body.WrittenSpan));
        return message;
    }

    public static byte[] Gzip(byte[] plain)
    {
        using var output = new MemoryStream();
        using (var gzip = new GZipStream(output, CompressionLevel.Fastest))
        {
            gzip.Write(plain);
        }

        return output.ToArray();
    }

    /// <summary>Validates stored batches, and prints each record as "offset@timestamp key=value headers".</summary>
    public static List<string> Print(in FetchedPartition fetched)
    {
        var lines = new List<string>();
        foreach (var batch in fetched.Batches)
        {
            var validation = RecordBatchReader.TryOpen(batch.ToArray(), out var reader);
            Assert.True(validation.IsValid, validation.Message);
            Assert.Equal(-1, reader.Header.ProducerId);
            var type = AppendTimeBatch.Is(reader.Header, reader.Records.Span) ? "append" : "";
            while (reader.TryRead(out var record))
            {
                var headers = string.Concat(record.Headers.Select(header => $" {header.Key}:{Text(header.Value)}"));
                lines.Add($"{record.Offset}@{type}{record.Timestamp} {Text(record.Key)}={Text(record.Value)}{headers}");
            }

            Assert.Null(reader.Error);
        }

        return lines;
    }

    public static long[] OffsetsOf(in FetchedPartition fetched) =>
        [.. Print(fetched).Select(line => long.Parse(line.AsSpan(0, line.IndexOf('@')), provider: null))];

    public byte[] Encode()
    {
        using var output = new PoolingArrayBufferWriter<byte>();
        var writer = new KafkaWriter(output);
        KafkaBatchHeader.Write(writer, new RecordBatchHeader
        {
            BaseOffset = First,
            Term = (ulong)Epoch,
            LastOffsetDelta = (int)(Last - First),
            BaseTimestamp = BaseTimestamp,
            MaxTimestamp = 5000,
        });
        foreach (var record in Offsets.Select(EncodeRecord))
        {
            WriteField(writer, record);
        }

        var batch = output.WrittenArray.AsSpan();
        batch[22] = (byte)Attributes;
        BinaryPrimitives.WriteInt64BigEndian(batch[43..], Producer);
        KafkaBatchHeader.Seal(batch, Offsets.Length);
        BatchCompressor.Compress(output, 0, Codec);
        return output.WrittenMemory.ToArray();
    }

    private static string Text(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } text ? Encoding.Latin1.GetString(text.Span) : "null";

    private static void WriteField(KafkaWriter writer, byte[]? bytes)
    {
        writer.WriteVarint(bytes?.Length ?? -1);
        writer.WriteRaw(bytes);
    }

    private byte[] EncodeRecord(long offset)
    {
        var record = new ArrayBufferWriter<byte>();
        var writer = new KafkaWriter(record);
        writer.Write((sbyte)0);
        writer.WriteVarint((Timestamp ?? 1000 + offset) - BaseTimestamp);
        writer.WriteVarint(offset - First);
        WriteField(writer, Key);
        WriteField(writer, Value);
        writer.WriteVarint(Headers.Length);
        foreach (var (name, value) in Headers)
        {
            WriteField(writer, Encoding.UTF8.GetBytes(name));
            WriteField(writer, value is null ? null : Encoding.UTF8.GetBytes(value));
        }

        return record.WrittenSpan.ToArray();
    }
}
