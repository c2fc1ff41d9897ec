using ClusterLog.Client.Consuming;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.FrontEnds;

/// <summary>
/// Collects a bounded number of one partition's committed records, for a front end whose callers keep the position.
/// It passes over deleted records, aborted records and transaction markers. Not thread safe.
/// </summary>
/// <param name="topicId">A topic with another id fails the read with TopicRecreated.</param>
/// <param name="from">The first offset to read.</param>
internal sealed class PartitionPage(ClusterLogClient client, TopicPartition partition, Guid topicId, long from)
{
    public List<Entry> Records { get; } = [];

    /// <summary>Where the next page starts.</summary>
    public long NextOffset { get; private set; } = from;

    /// <summary>Whether the last fetch reached the last readable record.</summary>
    public bool IsAtEnd { get; private set; }

    /// <summary>The timestamp of the record at <see cref="NextOffset"/>, if the page has refused it.</summary>
    public long? RefusedTimestamp { get; private set; }

    /// <summary>Records with an earlier timestamp are skipped, until one is taken.</summary>
    public long NotBefore { get; init; } = long.MinValue;

    /// <summary>The partition is read as if it ended here. <see cref="NextOffset"/> can pass it.</summary>
    public long EndOffset { get; init; } = long.MaxValue;

    /// <summary>Decides whether to take another record, given the bytes of its key and value.</summary>
    public required Func<int, bool> Admit { get; init; }

    /// <summary>Fetches once from the leader, and adds the records. After a transient error, call it again.</summary>
    /// <param name="bytesMax">The size of the fetch. A fetch that waits reserves this much at the broker.</param>
    /// <param name="wait">How long to wait at the end of the partition.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task FetchAsync(int bytesMax, TimeSpan wait, CancellationToken cancellationToken)
    {
        var fetched = await AskLeaderAsync(bytesMax, wait, cancellationToken).ConfigureAwait(false);
        for (var i = 0; i < fetched.Batches.Count && RefusedTimestamp is null && NextOffset < EndOffset; i++)
        {
            Take(fetched.Batches[i].First);
        }

        IsAtEnd = NextOffset >= Math.Min(EndOffset, fetched.OpenFrom ?? fetched.HighWatermark);
    }

    /// <summary>Reads one record with its headers, and retries transient errors. Null if it is deleted.</summary>
    public static async Task<ConsumedRecord?> ReadOneAsync(
        ClusterLogClient client,
        TopicPartition partition,
        Guid topicId,
        Offset offset,
        CancellationToken cancellationToken)
    {
        // A fetch returns its first batch whatever its size.
        const int FetchBytes = 1 << 10;
        var page = new PartitionPage(client, partition, topicId, offset.Value) { Admit = static _ => true };
        var fetched = await client.Access
            .RetryAsync(token => page.AskLeaderAsync(FetchBytes, TimeSpan.Zero, token), cancellationToken)
            .ConfigureAwait(false);
        var decoder = new BatchDecoder(countsRecords: false) { Wants = found => found == offset.Value };
        var cursor = new PartitionCursor(partition, StartPosition.Earliest) { TopicId = topicId };
        foreach (var batch in fetched.Batches)
        {
            if (decoder.Decode(new FetchedBatch(cursor, batch.First, offset.Value, Next: long.MaxValue)) > 0)
            {
                return decoder.Records[0];
            }
        }

        return null;
    }

    private async Task<FetchedPartition> AskLeaderAsync(
        int bytesMax, TimeSpan wait, CancellationToken cancellationToken)
    {
        var wanted = new FetchPartition(partition.Topic, partition.Partition, NextOffset, bytesMax)
        {
            TopicId = topicId,
        };
        var request = new FetchRequest((int)wait.TotalMilliseconds, 1, bytesMax, [wanted]);
        var response = await LeaderCall
            .AskOnceAsync<FetchRequest, FetchResponse>(client.Access, partition, request, cancellationToken)
            .ConfigureAwait(false);
        var fetched = response.Partitions[0];
        if (fetched.Error == ErrorCode.OffsetOutOfRange && NextOffset < fetched.LogStart)
        {
            NextOffset = fetched.LogStart;
        }
        else if (fetched.Error != ErrorCode.None)
        {
            throw await ExplainAsync(fetched, cancellationToken).ConfigureAwait(false);
        }

        return fetched;
    }

    private async Task<ClusterLogException> ExplainAsync(FetchedPartition fetched, CancellationToken cancellationToken)
    {
        var message = $"Cannot fetch {partition} at offset {NextOffset}: {ErrorCodes.Describe(fetched.Error)}.";
        var error = new ClusterLogException(fetched.Error, message);
        var isUnknown = fetched.Error is ErrorCode.UnknownTopic or ErrorCode.UnknownPartition;
        if (!error.IsTransient && !isUnknown)
        {
            return error;
        }

        var current = await client.Access.Metadata.RefreshAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        var found = current.FindTopicId(partition.Topic);
        TopicIds.RequireSame(partition.Topic, topicId, found);

        // The leader may not have heard of a new topic or partition yet.
        return isUnknown && found == topicId ? new(fetched.Error, message) { IsTransient = true } : error;
    }

    private void Take(ReadOnlyMemory<byte> batch)
    {
        var validation = RecordBatchValidator.ValidateStored(batch.Span);
        if (!validation.IsValid || !RecordBatchHeader.TryRead(batch.Span, out var header))
        {
            throw Unreadable(ErrorCode.CorruptBatch, validation.Message);
        }

        if (header is { Attributes.IsControl: false, RecordCount: > 0 } && header.NextOffset > NextOffset)
        {
            TakeRecords(batch);
        }

        if (RefusedTimestamp is null)
        {
            NextOffset = Math.Max(NextOffset, header.NextOffset);
        }
    }

    private void TakeRecords(ReadOnlyMemory<byte> batch)
    {
        using var plain = new RecordMemory();
        var validation = RecordBatchReader.TryOpenValidated(batch, plain, out var reader);
        if (!validation.IsValid)
        {
            throw Unreadable(validation.Error, validation.Message);
        }

        var copies = new RecordCopies(reader.Records.Span);
        while (reader.TryRead(out var record) && record.Offset < EndOffset)
        {
            if (record.Offset < NextOffset || (Records.Count == 0 && record.Timestamp < NotBefore))
            {
                continue;
            }

            if (!Admit((record.Key?.Length ?? 0) + (record.Value?.Length ?? 0)))
            {
                (NextOffset, RefusedTimestamp) = (record.Offset, record.Timestamp);
                return;
            }

            copies.Take(reader.Encoded.Span);
            Records.Add(new(record.Offset, record.Timestamp, copies.Of(record.Key), copies.Of(record.Value)));
            NextOffset = record.Offset + 1;
        }

        if (reader.Error is not null)
        {
            throw Unreadable(ErrorCode.InvalidBatch, reader.Error);
        }
    }

    private ClusterLogException Unreadable(ErrorCode code, string detail) =>
        new(code, $"The batch at offset {NextOffset} of {partition} cannot be read: {detail}.");

    /// <param name="Timestamp">Unix milliseconds, as stored.</param>
    internal readonly record struct Entry(
        long Offset, long Timestamp, ReadOnlyMemory<byte>? Key, ReadOnlyMemory<byte>? Value);
}
