using System.Globalization;
using System.Text;
using ClusterLog.Client.Managing;
using ClusterLog.Client.Producing;
using ClusterLog.Client.Queues;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using RecordBatchBuilder = ClusterLog.Protocol.Batches.RecordBatchBuilder;

namespace ClusterLog.Client.Groups;

/// <summary>Sends one failed record to a dead-letter topic, in the most faithful form that the topic accepts.</summary>
internal sealed class LetterSender(Producer producer, string topic, FailedRecord failed)
{
    private const int ReasonLengthMax = 1000;
    private const int PartReasonLengthMax = 100;
    private const int PartBytesMin = 64;
    private const int AddedHeadersMax = 16;

    private bool _isCompacted;
    private ClusterLogException? _refusal;

    /// <exception cref="ClusterLogException">The letter was not delivered in any form.</exception>
    public async Task SendAsync(CancellationToken cancellationToken)
    {
        var record = failed.Record;
        var canCopy = record.Headers.Count + AddedHeadersMax <= WireLimits.Default.CollectionCountMax;

        // A compacted topic would accept a tombstone, and then delete it along with the earlier letter of its key.
        var isTombstone = record is { Key: not null, Value: null };
        if (canCopy && !isTombstone && await TrySendAsync(ToLetter(record), cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        var target = await new TopicDescriber(producer.Access).DescribeAsync(topic, cancellationToken)
            .ConfigureAwait(false);
        _isCompacted = target.Config.Any(static setting =>
            setting.Key == TopicSetting.Cleanup && setting.Value.Contains("compact", StringComparison.Ordinal));
        if (canCopy && (_isCompacted || isTombstone) && await TrySendAsync(ToLetter(record), cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        if (!(canCopy && await TrySendPartsAsync(record, cancellationToken).ConfigureAwait(false))
            && !await TrySendPartsAsync(Pack(record), cancellationToken).ConfigureAwait(false))
        {
            throw _refusal!;
        }
    }

    private async Task<bool> TrySendAsync(ProducerRecord letter, CancellationToken cancellationToken)
    {
        try
        {
            await producer.ProduceAsync(letter, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (ClusterLogException error) when (
            error.Code is ErrorCode.RecordTooLarge or ErrorCode.FrameTooLarge or ErrorCode.KeyRequired or ErrorCode.InvalidBatch)
        {
            _refusal = error;
            return false;
        }
    }

    /// <summary>Halves the size of the parts until they are accepted. Each repeats the key and headers, so none is smaller than those.</summary>
    private async Task<bool> TrySendPartsAsync(ConsumedRecord record, CancellationToken cancellationToken)
    {
        var value = record.Value.GetValueOrDefault();
        var repeatedBytes = (record.Key?.Length ?? 0) + record.Headers.Sum(static header => 2 + header.Name.Length + (header.Value?.Length ?? 0));
        var (start, size) = (0, Math.Max(PartBytesMin, value.Length));
        while (start < value.Length && size >= Math.Max(PartBytesMin, repeatedBytes))
        {
            var end = Math.Min(value.Length, start + size);
            var range = string.Create(CultureInfo.InvariantCulture, $"{start}-{end - 1}/{value.Length}");
            var isSent = await TrySendAsync(ToLetter(record with { Value = value[start..end] }, range), cancellationToken).ConfigureAwait(false);
            (start, size) = isSent ? (end, size) : (start, (size + 1) / 2);
        }

        return start > 0 && start == value.Length;
    }

    /// <summary>Moves the key and headers into the value, where they can be split too.</summary>
    private static ConsumedRecord Pack(ConsumedRecord record)
    {
        using var builder = new RecordBatchBuilder();
        var headers = RecordHeaders.ToWire(record.Headers, allowDuplicates: true);
        builder.Append(record.Timestamp.ToUnixTimeMilliseconds(), record.Key, record.Value, headers, record.Delivery);
        return record with { Key = null, Value = builder.Build().ToArray(), Headers = [RecordHeader.Text(LetterHeaders.Content, "batch")] };
    }

    /// <summary>
    /// A key that no other record's letter has, or compaction would delete that letter. The topic id and the timestamp
    /// tell apart the records that have had one position.
    /// </summary>
    private string PositionKey(string? range)
    {
        var record = failed.Record;
        var position = $"{record.Partition}/{record.Offset}/{range}".TrimEnd('/');
        return record.TopicId == Guid.Empty
            ? position
            : $"{position}@{record.TopicId:N}-{record.Timestamp.ToUnixTimeMilliseconds()}";
    }

    private ProducerRecord ToLetter(ConsumedRecord record, string? range = null)
    {
        var reason = FailureText.LineOf(failed.Error);
        List<RecordHeader> added =
        [
            RecordHeader.Text(LetterHeaders.Reason, reason[..Math.Min(reason.Length, range is null ? ReasonLengthMax : PartReasonLengthMax)]),
            RecordHeader.Text(LetterHeaders.Topic, record.Topic),
            RecordHeader.Text(LetterHeaders.Partition, record.Partition.Partition.ToString(CultureInfo.InvariantCulture)),
            RecordHeader.Text(LetterHeaders.Offset, record.Offset.Value.ToString(CultureInfo.InvariantCulture)),
            RecordHeader.Text(LetterHeaders.Attempts, failed.Attempts.ToString(CultureInfo.InvariantCulture)),
        ];
        Add("topic.id", record.TopicId == Guid.Empty ? null : record.TopicId.ToString());
        Add("message.id", record.MessageId);
        Add("range", range);
        if (range is null)
        {
            // Each part of a split letter would repeat these, and parts cannot be redriven.
            added.Add(LetterOrigin.TimestampOf(record));
            Add("group", failed.Group);
            Add("exception", FailureText.Of(failed.Error, hasDetails: true).Details);
        }

        var letter = new ProducerRecord(topic, record.Value) { Key = record.Key, Delivery = record.Delivery.OfCopy() };
        if (_isCompacted)
        {
            Add("priority", record.Priority > 0 ? record.Priority.ToString(CultureInfo.InvariantCulture) : null);
            Add("routing.key", record.RoutingKey);
            Add("tombstone", record.Value is null ? "true" : null);
            letter = letter with { Value = record.Value.GetValueOrDefault(), Delivery = default };
            if (record.Key is null || record.Value is null || range is not null)
            {
                added.Add(new RecordHeader(LetterHeaders.Prefix + "key", record.Key));
                letter = letter with { Key = Encoding.UTF8.GetBytes(PositionKey(range)) };
            }
        }

        return letter with { Headers = [.. record.Headers.Where(header => !added.Exists(known => known.Name == header.Name)), .. added] };

        void Add(string name, string? value)
        {
            if (value is not null)
            {
                added.Add(RecordHeader.Text(LetterHeaders.Prefix + name, value));
            }
        }
    }
}
