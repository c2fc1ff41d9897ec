using System.Buffers;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Consuming;

/// <content>What comes of answers, and of errors.</content>
internal sealed partial class FetchLoop
{
    // Damage on the way is another one with each attempt; damage in what a broker holds is the same.
    private const int SameDamageMax = 3;

    private void Take(FetchResult result)
    {
        if (result.Broker is { } broker)
        {
            broker.UnderWay--;
        }

        if (result.Error is { } error)
        {
            foreach (var cursor in result.Cursors.Where(result.IsAbout))
            {
                Pause(cursor, error);
            }
        }
        else if (result.Located is { } located)
        {
            TakePositions(result, located);
        }
        else
        {
            TakeAnswer(result, result.Fetched!);
        }

        foreach (var cursor in result.Cursors.Where(result.IsAbout))
        {
            cursor.Question = null;
        }
    }

    private void TakePositions(FetchResult result, ListOffsetsResponse response)
    {
        foreach (var (cursor, found) in Pair(result, response.Partitions, static found => (found.Topic, found.Partition)))
        {
            if (found.Error != ErrorCode.None)
            {
                var message = $"Broker {result.Leader.Address} does not tell where {cursor.Id} begins: {ErrorCodes.Describe(found.Error)}.";
                TakeError(cursor, new ClusterLogException(found.Error, message));
            }
            else if (found.Offset < 0)
            {
                // No record is of that time or later: only those that come from now on are.
                cursor.Look(OffsetLookup.Latest, cursor.OutOfRange);
            }
            else
            {
                MoveTo(cursor, found.Offset);
            }
        }
    }

    private void MoveTo(PartitionCursor cursor, long position)
    {
        if (cursor.OutOfRange is { } offset)
        {
            var reset = new OffsetReset(cursor.Id, new Offset(offset), new Offset(position));
            ConsumingLog.Reset(_access.Logger, cursor.Id, offset, position, reset.Skipped);
            _settings.OnReset?.Invoke(reset);
        }

        cursor.MoveTo(position);
        _sets.Writer.TryWrite(new FetchedSet(null, [new FetchedBatch(cursor, default, position, position)]));
    }

    private void TakeAnswer(FetchResult result, FetchResponse response)
    {
        var byPartition = new List<List<FetchedBatch>>();
        var frame = new FetchedFrame();
        foreach (var (cursor, fetched) in Pair(result, response.Partitions, static fetched => (fetched.Topic, fetched.Partition)))
        {
            if (fetched.HighWatermark >= 0)
            {
                cursor.HighWatermark = fetched.HighWatermark;
            }

            if (fetched.Error != ErrorCode.None)
            {
                TakeError(cursor, result.Leader, fetched);
            }
            else if (TakeBatches(cursor, result.Leader, fetched.Batches, frame) is { Count: > 0 } batches)
            {
                byPartition.Add(batches);
            }
        }

        if (byPartition.Count > 0)
        {
            result.Broker!.AddUnread();
            _sets.Writer.TryWrite(new FetchedSet(result.Broker, Interleave(byPartition)));
        }
    }

    /// <summary>Answers come in the order asked. What was removed meanwhile is left out, what another is asked about, and what was not asked for.</summary>
    private static IEnumerable<(PartitionCursor Cursor, T Answer)> Pair<T>(
        FetchResult result, IReadOnlyList<T> answers, Func<T, (string Topic, int Partition)> idOf)
    {
        for (var i = 0; i < Math.Min(result.Cursors.Count, answers.Count); i++)
        {
            var (cursor, answer) = (result.Cursors[i], answers[i]);
            if (!cursor.IsRemoved && result.IsAbout(cursor) && (cursor.Id.Topic, cursor.Id.Partition) == idOf(answer))
            {
                yield return (cursor, answer);
            }
        }
    }

    private List<FetchedBatch> TakeBatches(
        PartitionCursor cursor, PartitionLeader leader, IReadOnlyList<ReadOnlySequence<byte>> batches, FetchedFrame frame)
    {
        var taken = new List<FetchedBatch>(batches.Count);
        foreach (var sequence in batches)
        {
            // The frame is one array, and so is each part of it.
            var bytes = sequence.First;
            var validation = RecordBatchValidator.ValidateStored(bytes.Span);
            if (!validation.IsValid || !RecordBatchHeader.TryRead(bytes.Span, out var header))
            {
                var error = new ClusterLogException(
                    ErrorCode.CorruptBatch,
                    $"Broker {leader.Address} sent a batch of {cursor.Id} for offset {cursor.NextOffset} that is damaged: "
                    + validation.Message)
                {
                    IsTransient = cursor.CountDamage(validation.Message) < SameDamageMax,
                };
                Pause(cursor, error);
                return taken;
            }

            if (header.NextOffset > cursor.NextOffset && !cursor.IsDone)
            {
                // Of a compacted batch there may be nothing left but the offsets that it takes.
                var hasRecords = !header.Attributes.IsControl && header.RecordCount > 0;
                taken.Add(hasRecords
                    ? new FetchedBatch(cursor, bytes, cursor.NextOffset, header.NextOffset, frame, IsValidated: true)
                    : new FetchedBatch(cursor, default, cursor.NextOffset, header.NextOffset));
                if (hasRecords)
                {
                    frame.Add();
                }

                cursor.Advance(header.NextOffset);
            }
        }

        cursor.Failures = 0;
        return taken;
    }

    /// <summary>One batch of each partition in turn.</summary>
    private static List<FetchedBatch> Interleave(List<List<FetchedBatch>> byPartition)
    {
        var interleaved = new List<FetchedBatch>();
        for (var i = 0; byPartition.Exists(batches => i < batches.Count); i++)
        {
            foreach (var batches in byPartition)
            {
                if (i < batches.Count)
                {
                    interleaved.Add(batches[i]);
                }
            }
        }

        return interleaved;
    }
}
