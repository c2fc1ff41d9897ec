using System.Runtime.CompilerServices;
using ClusterLog.Client;
using ClusterLog.Client.Administration;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Client.Managing;
using ClusterLog.Client.Records;
using ClusterLog.Gateways.Responses;
using ClusterLog.Protocol;

namespace ClusterLog.Web.Records;

/// <summary>Reads ranges of a topic with small fetches, outside any consumer group.</summary>
/// <remarks>A read waits until its records have room in the budget for responses. One read runs at a time.</remarks>
internal sealed class TopicReader(ClusterLogClient client, ResponseShare memory, string topic, Guid topicId = default)
{
    private const int FetchBytesMax = 128 << 10;

    /// <summary>The stored offsets of one partition or of all, without those that have no leader.</summary>
    public static OffsetSpan[] SpansOf(TopicDescription topic, int? partition) =>
    [
        .. from one in topic.Partitions
           where (partition ?? one.Partition) == one.Partition && one is { Leader: not null, EarliestOffset: not null, LatestOffset: not null }
           select new OffsetSpan(one.Partition, one.EarliestOffset!.Value.Value, one.LatestOffset!.Value.Value),
    ];

    /// <summary>What open transactions hold back at the ends of the spans.</summary>
    public static Task<IReadOnlyList<HeldOffsets>> FindHeldAsync(
        Admin admin, string topic, OffsetSpan[] spans, CancellationToken cancellationToken) =>
        admin.FindHeldOffsetsAsync(
            topic, Array.ConvertAll(spans, static span => span.Partition), skipsUnavailable: false, cancellationToken);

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
    public async Task<DecodedRecord?> FindAsync(int partition, long offset, CancellationToken cancellationToken)
    {
        if (offset < 0)
        {
            return null;
        }

        await foreach (var record in ReadDecodedAsync(new(partition, offset, offset + 1), cancellationToken))
        {
            return record;
        }

        return null;
    }

    public async IAsyncEnumerable<DecodedRecord> ReadDecodedAsync(
        OffsetSpan span, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var decoder = new RecordDecoder(client.Admin.Schemas, memory);
        var rest = span;
        var records = memory.StreamAsync(
            stop => decoder.ReadAsync(token => ReadAsync(rest, token), stop), cancellationToken);
        await foreach (var record in records)
        {
            rest = rest with { Start = record.Record.Offset.Value + 1 };
            yield return record;
            if (rest.Length == 0)
            {
                yield break;
            }
        }
    }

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
            Memory = memory,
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
