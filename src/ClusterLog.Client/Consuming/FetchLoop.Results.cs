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

    // Of the answer that is being taken: its batches, each with its place among those of its partition.
    private readonly List<(int Place, FetchedBatch Batch)> _taken = [];

    private void Take(Question question)
    {
        question.Broker?.UnderWay -= 1;
        switch (question)
        {
            case { Error: { } error }:
                foreach (var cursor in question.Cursors.Where(question.IsAbout))
                {
                    Pause(cursor, error);
                }

                break;
            case Question<FetchRequest, FetchResponse> fetch:
                TakeAnswer(question, fetch.Response.Partitions);
                break;
            case Question<ListOffsetsRequest, ListOffsetsResponse> look:
                TakePositions(question, look.Response);
                break;
        }

        foreach (var cursor in question.Cursors)
        {
            if (question.IsAbout(cursor))
            {
                cursor.Question = null;
            }
        }
    }

    private void TakePositions(Question question, ListOffsetsResponse response)
    {
        foreach (var (cursor, found) in question.Cursors.Zip(response.Partitions))
        {
            if (!IsFor(cursor, question, found.Topic, found.Partition))
            {
                continue;
            }

            if (found.Error != ErrorCode.None)
            {
                var message = $"Cannot look up an offset of {cursor.Id} at broker {question.Leader.Address}: "
                    + $"{ErrorCodes.Describe(found.Error)}.";
                TakeError(cursor, new ClusterLogException(found.Error, message));
            }
            else if (cursor.NeedsEnd)
            {
                (cursor.EndOffset, cursor.EndError, cursor.Failures) = (found.Offset, null, 0);
            }
            else if (cursor.ConfirmsFor is { } child)
            {
                cursor.ConfirmEnd(child, found.Offset);
            }
            else if (cursor.TakeLookup(found.Offset) is { } position)
            {
                MoveTo(cursor, position);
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
        Sets.Add(new FetchedSet(null, [new FetchedBatch(cursor, default, position, position)]), handoff: null);
    }

    private void TakeAnswer(Question question, IReadOnlyList<FetchedPartition> partitions)
    {
        var frame = new FetchedFrame();
        for (var i = 0; i < Math.Min(question.Cursors.Length, partitions.Count); i++)
        {
            var (cursor, fetched) = (question.Cursors[i], partitions[i]);
            if (!IsFor(cursor, question, fetched.Topic, fetched.Partition))
            {
                continue;
            }

            if (fetched.HighWatermark >= 0)
            {
                cursor.HighWatermark = cursor.Follower is null ? fetched.HighWatermark : Math.Max(cursor.HighWatermark, fetched.HighWatermark);
            }

            if (fetched.Error != ErrorCode.None)
            {
                TakeError(cursor, question.Leader, fetched);
            }
            else if (fetched.Follower != 0)
            {
                _followers.Redirect(cursor, fetched.Follower, _access.Metadata.Current);
            }
            else
            {
                cursor.ChecksStart = false;
                cursor.Uncounted?.SetOpenFrom(fetched.OpenFrom);
                TakeBatches(cursor, question.Leader, fetched.Batches, frame);
            }
        }

        if (_taken.Count > 0)
        {
            // One batch of each partition in turn.
            FetchedBatch[] batches = _taken is [var only]
                ? [only.Batch]
                : [.. _taken.OrderBy(static taken => taken.Place).Select(static taken => taken.Batch)];
            _taken.Clear();
            var heldBytes = _memory?.Take(batches) ?? 0;
            question.Broker!.AddUnread();
            Sets.Add(new FetchedSet(question.Broker, batches, heldBytes), _handoff);
        }
    }

    /// <summary>Answers come in the order asked. What was removed meanwhile is left out, what another is asked about, and what was not asked for.</summary>
    private static bool IsFor(PartitionCursor cursor, Question question, string topic, int partition) =>
        !cursor.IsRemoved && question.IsAbout(cursor) && (cursor.Id.Topic, cursor.Id.Partition) == (topic, partition);

    private void TakeBatches(PartitionCursor cursor, PartitionLeader leader, IReadOnlyList<ReadOnlySequence<byte>> batches, FetchedFrame frame)
    {
        var first = _taken.Count;
        for (var i = 0; i < batches.Count; i++)
        {
            // The frame is one array, and so is each part of it.
            var bytes = batches[i].First;
            var validation = RecordBatchValidator.ValidateStored(bytes.Span);
            if (!validation.IsValid || !RecordBatchHeader.TryRead(bytes.Span, out var header))
            {
                var error = new ClusterLogException(
                    ErrorCode.CorruptBatch,
                    $"Broker {leader.Address} sent a corrupt batch for offset {cursor.NextOffset} of {cursor.Id}: "
                    + validation.Message)
                {
                    IsTransient = cursor.CountDamage(validation.Message) < SameDamageMax,
                };
                Pause(cursor, error);
                return;
            }

            if (header.NextOffset > cursor.NextOffset && !cursor.IsDone)
            {
                // Of a compacted batch there may be nothing left but the offsets that it takes.
                var hasRecords = !header.Attributes.IsControl && header.RecordCount > 0;
                _taken.Add((_taken.Count - first, hasRecords
                    ? new FetchedBatch(cursor, bytes, cursor.NextOffset, header.NextOffset, frame, IsValidated: true)
                    : new FetchedBatch(cursor, default, cursor.NextOffset, header.NextOffset)));
                if (hasRecords)
                {
                    frame.Add();
                }
                else
                {
                    cursor.Uncounted?.AddEmpty(cursor.NextOffset, header.NextOffset);
                }

                cursor.Advance(header.NextOffset);
            }
        }

        cursor.Failures = 0;
    }
}
