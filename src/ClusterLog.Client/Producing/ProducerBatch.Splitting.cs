using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Client.Producing;

/// <content>Moving records to other batches. No attempt may be under way.</content>
internal sealed partial class ProducerBatch
{
    /// <summary>
    /// Moves the records that break a rule to a new batch, which the caller releases. This one must then be sealed
    /// again. Null, and nothing changes, if all records or none break it.
    /// </summary>
    public ProducerBatch? TryRemove(RecordRule rule)
    {
        List<(BatchRecord Record, bool IsRefused)> records = [];
        var isOpen = RecordBatchReader.TryOpen(Bytes.ToArray(), out var reader).IsValid;
        while (isOpen && reader.TryRead(out var read))
        {
            records.Add((read, rule.IsBrokenBy(read, records.Count, reader.Encoded.Length)));
        }

        if (records.Count != Count || records.TrueForAll(one => one.IsRefused == records[0].IsRefused))
        {
            return null;
        }

        var refused = OpenPart();
        _builder.Clear();
        for (var i = 0; i < records.Count; i++)
        {
            var (record, isRefused) = records[i];
            CopyTo(isRefused ? refused : this, i, record, _origins[i].PartitionCount);
        }

        _builder.Compress(reader.Header.Attributes.Compression);
        return refused;
    }

    /// <summary>The records of a closed batch, valid until it is released. Null if its memory is corrupt.</summary>
    public List<BatchRecord>? ReadRecords()
    {
        // Whoever has closed the batch may still be compressing it.
        Compress(CompressionType.None, Life);
        List<BatchRecord> records = [];
        var isOpen = RecordBatchReader.TryOpen(_builder.Build(), out var reader).IsValid;
        while (isOpen && reader.TryRead(out var record))
        {
            records.Add(record);
        }

        return records.Count == Count ? records : null;
    }

    /// <summary>Whether a record's partition was chosen by <see cref="PartitionCount"/>.</summary>
    public bool IsPlacedByCount(int index) => _origins[index].PartitionCount > 0;

    /// <summary>An empty batch for some of its records, with the same delivery deadline.</summary>
    public ProducerBatch OpenPart()
    {
        var part = new ProducerBatch(time);
        part.Open(capacityBytes: 0, OpenedAt);
        return part;
    }

    /// <summary>Appends one of its records to a batch, which then reports it.</summary>
    public void CopyTo(ProducerBatch target, int index, in BatchRecord record, int partitionCount) => target.Append(
        ToProduced(string.Empty, record), record.Headers, _handlers[index], _origins[index].EnqueuedAt, partitionCount);

    /// <summary>The record as it was produced, without its headers.</summary>
    public static ProducerRecord ToProduced(string topic, in BatchRecord record) => new(topic, record.Value)
    {
        Key = record.Key,
        Timestamp = DateTimeOffset.FromUnixTimeMilliseconds(record.Timestamp),
        Delivery = record.Delivery,
    };
}
