using System.Buffers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Client.Connections;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using FetchedPartition = ClusterLog.Links.Sources.FetchedPartition;

namespace ClusterLog.Links.Native;

/// <summary>Translates one partition of a native source's fetch response. Pure.</summary>
internal static class NativeResults
{
    public static FetchedPartition Translate(SourcePosition position, in SourceFetchResult result, BrokerAddress broker)
    {
        var (error, start, stable, end) = result.Range;
        var (partition, offset) = (position.Partition, position.Offset);
        var keptMark = error == ErrorCode.OffsetOutOfRange ? MirrorCheckpoint.NoMark : position.Mark;
        var mark = result.Mark > 0 && result.Batches.Count == 0 ? result.Mark : keptMark;
        var empty = new FetchedPartition(FetchOutcome.Read, new(start, stable, end), [], offset, mark)
        {
            TombstoneHorizon = Math.Max(0, result.TombstoneHorizon),
            IsWithheld = error == ErrorCode.AccessDenied && end > 0,
        };
        var hasRange = error is ErrorCode.None or ErrorCode.OffsetOutOfRange;
        var (outcome, message) = error switch
        {
            _ when hasRange && (start < 0 || stable < start || end < stable) =>
                (FetchOutcome.Retry, $"Broker {broker} reports impossible offsets for {partition}."),
            _ when hasRange && offset > end =>
                (FetchOutcome.Truncated, $"The source's {partition} ends at offset {end}, and the mirror at {offset}."),
            _ when hasRange && result.History == HistoryCheck.Differs =>
                (FetchOutcome.Truncated, $"The source's {partition} now has other records below offset {offset}."),
            ErrorCode.None => (FetchOutcome.Read, null),
            ErrorCode.OffsetOutOfRange =>
                (FetchOutcome.OutOfRange, $"The source's {partition} starts at offset {start}, after {offset}."),
            ErrorCode.FrameTooLarge =>
                (FetchOutcome.Invalid, $"The batch at offset {offset} of {partition} is too large for this cluster."),
            ErrorCode.AccessDenied when end > 0 => (
                FetchOutcome.Retry,
                $"The source keeps delayed records of {partition} past their retention. To copy them, the link's user "
                + "needs ClusterAction on the source's cluster."),
            ErrorCode.AccessDenied =>
                (FetchOutcome.Retry, $"At the source, the link's user needs Read on topic '{partition.Topic}'."),
            _ => (FetchOutcome.Retry, $"Broker {broker} cannot serve {partition}: {ErrorCodes.Describe(error)}"),
        };
        return outcome != FetchOutcome.Read ? empty with { Outcome = outcome, Message = message }
            : result.Batches.Count == 0 ? empty
            : WithBatches(empty, partition, result);
    }

    private static FetchedPartition WithBatches(
        FetchedPartition empty, TopicPartition partition, in SourceFetchResult result)
    {
        var batches = new List<ReadOnlySequence<byte>>(result.Batches.Count);
        var (next, hasCompactedGap) = (empty.NextOffset, false);
        long? gapMs = null;
        foreach (var stored in result.Batches)
        {
            var batch = stored.IsSingleSegment ? stored.First : stored.ToArray();
            if (!RecordBatchHeader.TryRead(batch.Span, out var header)
                || !Continues(header, next, isFirst: next == empty.NextOffset, empty.Range))
            {
                return Invalid(empty, partition, next);
            }

            hasCompactedGap |= header.RecordCount < header.OffsetCount && !IsCreatedEmpty(batch.Span, header);
            if (header.RecordCount > 0 && header.BaseOffset < next)
            {
                // The source was trimmed within this batch.
                if (CompactedBatch.TryCutFront(batch, next) is not { } rest)
                {
                    return Invalid(empty, partition, next);
                }

                batch = rest;
            }

            if (header.RecordCount > 0)
            {
                batches.Add(new(batch));
                gapMs = null;
            }
            else if (gapMs is null || header.MaxTimestamp > gapMs)
            {
                // Record ids depend on the highest timestamp in a gap, so one empty batch carries it.
                if (gapMs is not null)
                {
                    batches.RemoveAt(batches.Count - 1);
                }

                batches.Add(new(CopiedRange.EmptyBatch(next, header.NextOffset, header.MaxTimestamp)));
                gapMs = header.MaxTimestamp;
            }

            next = header.NextOffset;
        }

        return empty with
        {
            Batches = batches,
            NextOffset = next,
            Mark = result.Mark,

            // An earlier release does not say which batches belong to transactions.
            Transactions = result.Transactions ?? [new(CopiedTransaction.AnyProducer, -1, empty.NextOffset, next)],

            // In other topics, the missing records were acknowledged or expired.
            HasCompactedGap = hasCompactedGap && result.TombstoneHorizon >= 0,
        };
    }

    private static FetchedPartition Invalid(FetchedPartition empty, TopicPartition partition, long offset) => empty with
    {
        Outcome = FetchOutcome.Invalid,
        Message = $"The source sent an invalid batch for offset {offset} of {partition}.",
    };

    // A native log has no gaps: where records are gone, an empty batch takes their offsets.
    private static bool Continues(in RecordBatchHeader header, long next, bool isFirst, SourceRange range) =>
        header is { BaseOffset: >= 0, LastOffsetDelta: >= 0 and < int.MaxValue }
        && (header.BaseOffset == next || (isFirst && header.BaseOffset < next))
        && header.NextOffset > next
        && header.NextOffset <= range.End;

    // It stands for a marker, an aborted batch, or a gap in a mirror.
    private static bool IsCreatedEmpty(ReadOnlySpan<byte> batch, in RecordBatchHeader header) =>
        batch.Length == CompactedBatch.RecordsAt && Partition.WasCreatedEmpty(batch, header);
}
