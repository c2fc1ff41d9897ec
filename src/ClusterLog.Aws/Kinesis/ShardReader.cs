using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;
using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Gateways;
using ClusterLog.Protocol;

namespace ClusterLog.Aws.Kinesis;

/// <summary>Reads one shard page by page, for GetRecords or a subscription. Not thread safe.</summary>
internal sealed class ShardReader(AwsCall call, DataStream stream, ShardPosition start)
{
    public const int RecordsMax = 10_000;

    /// <summary>How long one read waits for records.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(1);

    /// <summary>Bounds the work of one read where the log has mostly gaps.</summary>
    private const int FetchesMax = 8;
    private const int FetchBytesMax = 4 << 20;

    /// <summary>
    /// The size and number of one caller's waiting fetches. They stay at half of what a broker allows per connection,
    /// because beyond that it stops reading the connection, and all of the caller's requests would wait.
    /// </summary>
    private const int WaitingFetchBytes = 64 << 10;
    private const int WaitingFetchesMax = 128;

    /// <summary>A record is in memory as it was read, encoded, and in the encoder's spare capacity.</summary>
    private const int CopiesPerRecord = 4;
    private const int ReplyBytesPerRecord = 256;

    private static readonly TimeSpan TurnWaitMax = TimeSpan.FromMilliseconds(500);
    private static readonly ConditionalWeakTable<ClusterLogClient, SemaphoreSlim> WaitingFetches = [];

    public ShardPosition Position { get; private set; } = start;

    public bool TracksContinuation { get; init; }

    /// <summary>Where a new subscription continues, if <see cref="TracksContinuation"/> is set.</summary>
    public SequenceNumber Continuation { get; private set; } = SequenceNumber.StartOf(start.Stream, start.Shard);

    /// <summary>0 if the last read reached the end of the shard.</summary>
    public long MillisBehind { get; private set; }

    /// <summary>False until a read has got past a growth that is under way, and so has set the continuation.</summary>
    public bool HasRead { get; private set; }

    /// <summary>The ChildShards, once a closed shard is read to its end.</summary>
    public List<Reply>? Children { get; private set; }

    /// <summary>Reads the next records. The call's memory share counts them until it is disposed.</summary>
    /// <param name="mayWait">Whether to wait up to <see cref="WaitMax"/> at the end of the shard.</param>
    /// <exception cref="ClusterLogException">Also for a quota or a lack of memory, without waiting.</exception>
    public async Task<List<Reply>> ReadAsync(int recordsMax, int bytesMax, bool mayWait = false)
    {
        var shards = stream.CurrentShards(call.Broker);
        var shard = shards[Position.Shard];
        if (!shard.IsSettled)
        {
            await Task.Delay(ShardMap.SettlingPause, call.Broker.Clock, call.Aborted);
            return [];
        }

        List<Reply> records = [];
        if (Math.Max(Position.Offset, shard.Start) < shard.End)
        {
            var page = await ReadPageAsync(shard, recordsMax, bytesMax, mayWait);
            if (stream.CurrentShards(call.Broker)[Position.Shard] != shard)
            {
                // It was closed meanwhile, so the page may have records of its child.
                return [];
            }

            records = Finish(page, await FindIdsAsync(page, shard));
        }

        HasRead = true;
        if (!shard.IsOpen && Math.Max(Position.Offset, shard.Start) >= shard.End)
        {
            Children = [.. shards.ChildrenOf(shard).Select(child => ShardActions.DescribeChild(shards, shard, child))];
        }

        return records;
    }

    private async Task<PartitionPage> ReadPageAsync(Shard shard, int recordsMax, int bytesMax, bool mayWait)
    {
        var (count, bytes) = (0, 0L);
        var partition = new TopicPartition(stream.Name, shard.Partition);
        var from = Math.Max(Position.Offset, shard.Start);
        var page = new PartitionPage(call.Lease.Client, partition, Position.TopicId, from)
        {
            EndOffset = shard.End,
            NotBefore = Position.NotBefore > 0 ? Position.NotBefore : long.MinValue,
            Admit = size =>
            {
                var fits = count < recordsMax && (count == 0 || bytes + size <= bytesMax)
                    && call.Memory.TryHold((bytes + size + (count * ReplyBytesPerRecord)) * CopiesPerRecord);
                (count, bytes) = fits ? (count + 1, bytes + size) : (count, bytes);
                return fits;
            },
        };

        // A small Limit should not cost a large fetch.
        var fetchBytes = Math.Clamp(recordsMax << 10, WaitingFetchBytes, Math.Min(bytesMax, FetchBytesMax));
        await (mayWait && MillisBehind == 0 ? WaitAsync(page) : FetchAsync(page, fetchBytes, TimeSpan.Zero));
        for (var fetches = 1; fetches < FetchesMax && page is { IsAtEnd: false, RefusedTimestamp: null }; fetches++)
        {
            try
            {
                await FetchAsync(page, Math.Min(fetchBytes *= 2, FetchBytesMax), TimeSpan.Zero);
            }
            catch (ClusterLogException) when (count > 0)
            {
                // The records so far are delivered, and the next read meets the error.
                break;
            }
        }

        return page;
    }

    /// <summary>The ids of the records, and then that of the last offset passed if the continuation needs it.</summary>
    private async Task<IReadOnlyList<RecordId?>> FindIdsAsync(PartitionPage page, Shard shard)
    {
        var offsets = page.Records.ConvertAll(static record => record.Offset);
        var last = page.NextOffset - 1;
        if (TracksContinuation && last > (offsets.Count > 0 ? offsets[^1] : Continuation.Record.Offset))
        {
            offsets.Add(last);
        }

        var log = call.Lease.Client.GetLog(stream.Name, shard.Partition, Position.TopicId);
        var ids = offsets.Count == 0 ? [] : await log.GetIdsAsync(offsets, call.Aborted);
        return ids.Take(page.Records.Count).Contains(null)
            ? throw new ClusterLogException(ErrorCode.TooManyRequests, "Records were deleted while they were read.")
            : ids;
    }

    private List<Reply> Finish(PartitionPage page, IReadOnlyList<RecordId?> ids)
    {
        var records = page.Records;
        if (records.Count == 0 && page.RefusedTimestamp is not null)
        {
            throw new ClusterLogException(
                ErrorCode.TooManyRequests, "The broker is sending too many large records to other clients.");
        }

        var now = call.Broker.Clock.GetUtcNow();
        var reached = page.RefusedTimestamp ?? (records.Count > 0 ? records[^1].Timestamp : long.MaxValue);
        MillisBehind = page.IsAtEnd ? 0 : Math.Max(1, (long)(now - TimeOf(reached)).TotalMilliseconds);
        Position = Position with { Offset = page.NextOffset, NotBefore = records.Count > 0 ? 0 : Position.NotBefore };
        if (ids.Count > 0)
        {
            // Without an id the position is at or before the oldest record, where any earlier time leads too.
            Continuation = Continuation.After(ids[^1] ?? new(Continuation.Time, page.NextOffset - 1));
        }

        return [.. records.Select((record, i) => Describe(record, ids[i]!.Value))];
    }

    // A caller with more idle subscriptions than waiting fetches polls for the rest.
    private async Task WaitAsync(PartitionPage page)
    {
        var turns = WaitingFetches.GetOrAdd(call.Lease.Client, static _ => new(WaitingFetchesMax));
        var hasTurn = await turns.WaitAsync(TurnWaitMax, call.Aborted);
        try
        {
            // Not cancelled with the request, because the fetch would keep waiting at the broker without its turn.
            await FetchAsync(page, WaitingFetchBytes, hasTurn ? WaitMax : TimeSpan.Zero, call.Lease.Ended);
        }
        finally
        {
            if (hasTurn)
            {
                turns.Release();
            }
        }
    }

    private Task<bool> FetchAsync(PartitionPage page, int bytes, TimeSpan wait, CancellationToken? cancellation = null)
    {
        return call.Lease.Client.RetryAsync(
            token => Backpressure.SurfaceAsync(AttemptAsync(token)), cancellation ?? call.Aborted);

        async Task<bool> AttemptAsync(CancellationToken token)
        {
            await page.FetchAsync(bytes, wait, token);
            return true;
        }
    }

    private Reply Describe(PartitionPage.Entry record, RecordId id) => new()
    {
        ["SequenceNumber"] = Continuation.Of(id).ToString(),
        ["ApproximateArrivalTimestamp"] = TimeOf(record.Timestamp),
        ["Data"] = new Blob(record.Value.GetValueOrDefault()),
        ["PartitionKey"] = PartitionKeyOf(record),
        ["EncryptionType"] = stream.Encryption is not "NONE" and var type ? type : null,
    };

    // Other protocols write records without a key, or with one that is no text or too long. Most SDKs require a key.
    private object? PartitionKeyOf(PartitionPage.Entry record)
    {
        if (record.Key is not { IsEmpty: false } key)
        {
            return stream.Distribution == DataStream.ByPartitionKey ? $"{record.Offset}" : null;
        }

        var isText = Utf8.IsValid(key.Span);
        if (isText && key.Length <= Putting.KeyLengthMax)
        {
            return key;
        }

        // A hash keeps equal keys equal and different ones apart.
        var text = isText ? Encoding.UTF8.GetString(key.Span) : Convert.ToBase64String(key.Span);
        return text.EnumerateRunes().Skip(Putting.KeyLengthMax).Any()
            ? Convert.ToHexStringLower(SHA256.HashData(key.Span))
            : text;
    }

    // A native producer can store any number as a timestamp.
    private static DateTimeOffset TimeOf(long milliseconds) => DateTimeOffset.FromUnixTimeMilliseconds(
        Math.Clamp(milliseconds, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));
}
