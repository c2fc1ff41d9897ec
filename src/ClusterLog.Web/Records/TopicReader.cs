using System.Runtime.CompilerServices;
using ClusterLog.Client;
using ClusterLog.Client.Administration;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;

namespace ClusterLog.Web.Records;

/// <summary>Reads ranges of a topic with small fetches, outside any consumer group.</summary>
internal sealed class TopicReader(ClusterLogClient client, string topic, Guid topicId = default)
{
    private const int FetchBytesMax = 128 << 10;

    /// <summary>The stored offsets of one partition or of all, without those that have no leader.</summary>
    public static OffsetSpan[] SpansOf(TopicDescription topic, int? partition) =>
    [
        .. from one in topic.Partitions
           where (partition ?? one.Partition) == one.Partition && one is { Leader: not null, EarliestOffset: not null, LatestOffset: not null }
           select new OffsetSpan(one.Partition, one.EarliestOffset!.Value.Value, one.LatestOffset!.Value.Value),
    ];

    /// <summary>The parts of the spans from a position on.</summary>
    public async Task<OffsetSpan[]> FromAsync(OffsetSpan[] spans, StartPosition position, CancellationToken cancellationToken)
    {
        if (position == StartPosition.Earliest)
        {
            return spans;
        }

        if (position.Kind == StartPositionKind.Offset)
        {
            return spans.Length > 0 && spans.Max(static span => span.End) is var end && position.Value > end
                ? throw new ClusterLogException(
                    ErrorCode.OffsetOutOfRange, $"Offset {position.Value} is past the end, which is at {end}.")
                : Array.ConvertAll(spans, span =>
                    span with { Start = Math.Clamp(position.Value, span.Start, span.End) });
        }

        var starts = (await client.Admin.ListOffsetsAsync(topic, position, cancellationToken))
            .ToDictionary(static one => one.Partition.Partition, static one => one.Offset?.Value);
        return Array.ConvertAll(spans, span => span with { Start = Math.Max(span.Start, starts.GetValueOrDefault(span.Partition) ?? span.End) });
    }

    /// <summary>The record at an offset; null if there is none.</summary>
    public async Task<DecodedRecord?> FindAsync(int partition, long offset, CancellationToken cancellationToken) =>
        offset >= 0 && await ReadAsync(new(partition, offset, offset + 1), cancellationToken).ToListAsync(cancellationToken) is [var record]
            ? await new RecordDecoder(client.Admin.Schemas).DecodeAsync(record, cancellationToken)
            : null;

    public IAsyncEnumerable<DecodedRecord> ReadDecodedAsync(OffsetSpan span, CancellationToken cancellationToken) =>
        new RecordDecoder(client.Admin.Schemas).ReadAsync(token => ReadAsync(span, token), cancellationToken);

    private async IAsyncEnumerable<ConsumedRecord> ReadAsync(
        OffsetSpan span, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var options = new ConsumeOptions
        {
            Topic = topic,
            TopicId = topicId,
            Partitions = [span.Partition],
            From = StartPosition.AtOffset(span.Start),
            UntilEnd = true,
            FetchBytesMax = FetchBytesMax,
            PartitionFetchBytesMax = FetchBytesMax,
            WhenOutOfRange = OffsetResetPolicy.Earliest,
        };
        await foreach (var record in client.ConsumeAsync(options, cancellationToken))
        {
            // A start beyond the partition's end resets the consumer to an earlier offset.
            if (record.Offset.Value < span.Start || record.Offset.Value >= span.End)
            {
                yield break;
            }

            yield return record;
        }
    }
}
