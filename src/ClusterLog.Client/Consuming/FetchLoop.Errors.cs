using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Consuming;

/// <content>What is tried again, and what ends the loop.</content>
internal sealed partial class FetchLoop
{
    // A broker may not have heard of a new topic yet. With the default pauses this is some four seconds.
    private const int UnknownTopicFailuresMax = 8;

    // A new leader may not know yet that all it holds is committed. With the default pauses this is some ten seconds.
    private const int BehindFailuresMax = 15;

    private Task? _refreshing;

    private void TakeError(PartitionCursor cursor, PartitionLeader leader, FetchedPartition fetched)
    {
        var detail = fetched.Error switch
        {
            ErrorCode.AccessDenied => $". Consuming needs Read on topic '{cursor.Id.Topic}'",
            _ when fetched.HighWatermark < 0 => string.Empty,
            _ => $" (log start offset {fetched.LogStart}, high watermark {fetched.HighWatermark})",
        };
        var error = new ClusterLogException(
            fetched.Error,
            $"Cannot fetch {cursor.Id} at offset {cursor.NextOffset} from broker {leader.Address}: "
            + $"{ErrorCodes.Describe(fetched.Error)}{detail}.");
        switch (fetched.Error)
        {
            case ErrorCode.OffsetOutOfRange when IsLeaderBehind(cursor, fetched):
                Pause(cursor, new ClusterLogException(fetched.Error, error.Message) { IsTransient = true });
                break;
            case ErrorCode.OffsetOutOfRange when cursor is { StartsAtEarliest: true, HasFetched: false }
                && cursor.NextOffset < fetched.LogStart:
                // Deleted since it was looked up; nobody has read on from there, so nobody misses it.
                cursor.MoveTo(fetched.LogStart);
                break;
            case ErrorCode.OffsetOutOfRange when _settings.WhenOutOfRange != OffsetResetPolicy.Fail:
                cursor.Look(
                    _settings.WhenOutOfRange == OffsetResetPolicy.Latest ? OffsetLookup.Latest : OffsetLookup.Earliest,
                    cursor.NextOffset);
                break;
            default:
                TakeError(cursor, error);
                break;
        }
    }

    private void TakeError(PartitionCursor cursor, ClusterLogException error) => Pause(
        cursor,
        error.Code is ErrorCode.UnknownTopic or ErrorCode.UnknownPartition && IsAwaited(cursor)
            ? new ClusterLogException(error.Code, error.Message) { IsTransient = true }
            : error);

    // What was fetched once is committed and cannot be beyond the end of the log for long.
    private static bool IsLeaderBehind(PartitionCursor cursor, FetchedPartition fetched) =>
        cursor.HasFetched && cursor.NextOffset >= fetched.LogStart && cursor.Failures < BehindFailuresMax;

    private bool IsAwaited(PartitionCursor cursor) =>
        _settings.WaitsForTopics || cursor.Failures < UnknownTopicFailuresMax;

    private ClusterLogException NoLeader(ClusterSnapshot snapshot, PartitionCursor cursor) =>
        snapshot.FindTopic(cursor.Id.Topic) is { Error: ErrorCode.UnknownTopic } && !IsAwaited(cursor)
            ? new ClusterLogException(ErrorCode.UnknownTopic, $"Topic '{cursor.Id.Topic}' no longer exists.")
            : snapshot.NoLeader(cursor.Id);

    private void Pause(PartitionCursor cursor, ClusterLogException error)
    {
        if (cursor.IsRemoved)
        {
            return;
        }

        if (cursor.Follower is not null)
        {
            // The leader is asked at once, and decides whether the error is final.
            ConsumingLog.Paused(_access.Logger, cursor.Id, TimeSpan.Zero, error.Message);
            _followers.Avoid();
            return;
        }

        if (!error.IsTransient)
        {
            throw error;
        }

        ReportOutage(cursor, error.At(cursor.Id, cursor.Leader));
        var pause = _access.Backoff.After(++cursor.Failures, error.RetryAfter);

        // Its own, not that of whichever partitions were in the same question: terms of others say nothing about it.
        cursor.StaleLeader = cursor.Leader ?? cursor.StaleLeader;
        cursor.PausedUntil = _access.Time.GetTimestamp() + _access.Time.ToTimestamps(pause);
        ConsumingLog.Paused(_access.Logger, cursor.Id, pause, error.Message);
        if (_refreshing is null or { IsCompleted: true })
        {
            _refreshing = CatchUpAsync(cursor.Failures, _stopping.Token);
            _running.Add(_refreshing);
        }
    }

    private void ReportOutage(PartitionCursor cursor, ClusterLogException error)
    {
        if (cursor is { Failures: 0, NeedsEnd: false })
        {
            cursor.FailingSince = _access.Time.GetTimestamp();
        }

        if (cursor.NeedsEnd && _access.Time.GetElapsedTime(cursor.FailingSince) >= _access.Options.RequestTimeout)
        {
            cursor.EndError = error;
        }
        else if (_access.Metadata.Current.FindTopic(cursor.Id.Topic) is not { Error: ErrorCode.UnknownTopic })
        {
            _access.Outages.OnRetry(cursor.Leader, error, cursor.FailingSince);
        }
    }
}
