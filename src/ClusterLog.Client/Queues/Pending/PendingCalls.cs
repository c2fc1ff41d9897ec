using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Consuming;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Queues;

/// <summary>The requests about one subscription's pending records. Thread safe.</summary>
internal sealed class PendingCalls
{
    private const int ReadBytesMax = 4 << 20;

    private readonly ClusterAccess _access;

    public PendingCalls(ClusterAccess access, string subscription)
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        (_access, Subscription) = (access, subscription);
    }

    public string Subscription { get; }

    /// <summary>Claimed records beyond this come without content. See <see cref="WithContentsAsync"/>.</summary>
    public ReadAllowance? Allowance { get; set; }

    /// <summary>An id by which a partition recognizes a retry. It is always above the poll ids of workers.</summary>
    public static long NewRequestId()
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        RandomNumberGenerator.Fill(bytes);
        return (BitConverter.ToInt64(bytes) & long.MaxValue) | (1L << 62);
    }

    public static long ToMilliseconds(TimeSpan time) => Math.Max(0, (long)time.TotalMilliseconds);

    /// <summary>A negative offset names no record, so it is never pending.</summary>
    public static IEnumerable<long> ValuesOf(IEnumerable<Offset> offsets) =>
        offsets.Select(static offset => offset.Value).Where(static value => value >= 0);

    /// <summary>One record for each offset of the ranges.</summary>
    /// <param name="consumer">The holder; null if the ranges name it.</param>
    public static IEnumerable<PendingRecord> Expand(
        TopicPartition partition, IReadOnlyList<PendingRange> ranges, string? consumer) =>
        from range in ranges
        let at = DateTimeOffset.FromUnixTimeMilliseconds(range.DeliveredAtMs)
        from i in Enumerable.Range(0, range.Count)
        select new PendingRecord(partition, new(range.Offset + i), consumer ?? range.Consumer, range.Deliveries, at)
        {
            IsGone = range.IsGone,
        };

    public async Task<TopicPartition[]> FindPartitionsAsync(CancellationToken cancellationToken)
    {
        List<TopicPartition> partitions = [];
        var lookup = new SubscriptionLookup(_access);
        var names = await lookup.FindTopicsAsync(Subscription, cancellationToken).ConfigureAwait(false);
        if (names.Length == 0
            && await lookup.FindAsync(Subscription, cancellationToken).ConfigureAwait(false) is var listed
            && !TopicName.IsPattern(listed.Topic))
        {
            // Brokers omit the topics that the caller may not describe.
            throw new ClusterLogException(
                ErrorCode.AccessDenied, $"Access to the topic of subscription '{Subscription}' is denied.");
        }

        foreach (var name in names)
        {
            var topic = await _access
                .RetryAsync(token => _access.Metadata.GetTopicAsync(name, token), cancellationToken)
                .ConfigureAwait(false);
            partitions.AddRange(topic.Partitions.Select(one => new TopicPartition(name, one.Partition)));
        }

        return [.. partitions.Order()];
    }

    public async Task<long> AckAsync(
        TopicPartition partition, IEnumerable<Offset> offsets, CancellationToken cancellationToken)
    {
        var count = 0L;
        foreach (var part in ValuesOf(offsets).Chunk(PendingLimits.RecordsPerRequestMax).DefaultIfEmpty([]))
        {
            var request = new AckPendingRequest(TargetOf(partition), NewRequestId(), _access.BrokerTimeoutMs, part);
            var response = await _access
                .AskLeaderAsync<AckPendingRequest, AckPendingResponse>(partition, request, cancellationToken)
                .ConfigureAwait(false);
            count += response.Count;
        }

        return count;
    }

    /// <returns>The claimed and the gone records, and the cursor of a scan.</returns>
    public async Task<(List<PendingRecord> Records, long Next)> ClaimAsync(
        TopicPartition partition, PendingClaim claim, CancellationToken cancellationToken)
    {
        var request = new ClaimPendingRequest(TargetOf(partition), NewRequestId(), _access.BrokerTimeoutMs, claim);
        var response = await _access
            .AskLeaderAsync<ClaimPendingRequest, ClaimPendingResponse>(partition, request, cancellationToken)
            .ConfigureAwait(false);
        List<PendingRecord> records = [.. Expand(partition, response.Records, claim.Consumer)];
        if (claim.OffsetsOnly)
        {
            return (records, response.Next);
        }

        var contents = new Dictionary<long, ConsumedRecord?>();
        for (var offsets = FindUnread(records, 0); offsets.Length > 0 && Allowance?.HasRoom != false;)
        {
            var reading = Allowance?.RunAsync(token => ReadIfRoomAsync(offsets, token), cancellationToken);
            var page = await (reading ?? ReadPageAsync(partition, offsets, cancellationToken)).ConfigureAwait(false);
            if (Allowance?.TryKeep(page.Values.Sum(static content => content?.PayloadBytes ?? 0L)) == false)
            {
                break;
            }

            offsets = offsets[page.Count..];
            foreach (var (offset, content) in page)
            {
                contents[offset] = content;
            }
        }

        return (records.ConvertAll(record => WithContent(record, contents)), response.Next);

        async Task<Dictionary<long, ConsumedRecord?>> ReadIfRoomAsync(long[] offsets, CancellationToken token) =>
            Allowance!.HasRoom ? await ReadPageAsync(partition, offsets, token).ConfigureAwait(false) : [];
    }

    /// <summary>Adds the missing contents to one partition's records. It holds one page of them at a time.</summary>
    public async IAsyncEnumerable<PendingRecord> WithContentsAsync(
        IReadOnlyList<PendingRecord> records, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Dictionary<long, ConsumedRecord?> page = [];
        foreach (var record in records)
        {
            while (IsUnread(record) && !page.ContainsKey(record.Offset.Value))
            {
                page.Clear();
                var offsets = FindUnread(records, record.Offset.Value);
                page = await ReadPageAsync(record.Partition, offsets, cancellationToken).ConfigureAwait(false);
            }

            yield return WithContent(record, page);
        }
    }

    public Task<ListPendingResponse> ListAsync(
        TopicPartition partition, PendingQuery query, CancellationToken cancellationToken) =>
        _access.AskLeaderAsync<ListPendingRequest, ListPendingResponse>(
            partition, new(TargetOf(partition), query), cancellationToken);

    public async Task<long> AlterAsync(
        TopicPartition partition, PendingAlteration alteration, CancellationToken cancellationToken)
    {
        var request = new AlterPendingRequest(TargetOf(partition), NewRequestId(), _access.BrokerTimeoutMs, alteration);
        var response = await _access
            .AskLeaderAsync<AlterPendingRequest, AlterPendingResponse>(partition, request, cancellationToken)
            .ConfigureAwait(false);
        return response.Result;
    }

    private static bool IsUnread(PendingRecord record) => record.Record is null && !record.IsGone;

    private static long[] FindUnread(IEnumerable<PendingRecord> records, long first)
    {
        var offsets = records.Where(IsUnread).Select(static record => record.Offset.Value);
        return [.. offsets.Where(offset => offset >= first).Distinct().Order()];
    }

    private static PendingRecord WithContent(PendingRecord record, Dictionary<long, ConsumedRecord?> contents) =>
        contents.TryGetValue(record.Offset.Value, out var content)
            ? record with { Record = content, IsGone = content is null }
            : record;

    private PendingTarget TargetOf(TopicPartition partition) => new(Subscription, partition.Topic, partition.Partition);

    /// <summary>Reads as many of the ascending offsets as fit in a response. A record that is gone is null.</summary>
    private async Task<Dictionary<long, ConsumedRecord?>> ReadPageAsync(
        TopicPartition partition, long[] offsets, CancellationToken cancellationToken)
    {
        var request = new ReadPendingRequest(TargetOf(partition), offsets, ReadBytesMax);
        var response = await _access
            .AskLeaderAsync<ReadPendingRequest, ReadPendingResponse>(partition, request, cancellationToken)
            .ConfigureAwait(false);
        var contents = offsets.Where(offset => response.Next < 0 || offset < response.Next)
            .ToDictionary(static offset => offset, static _ => default(ConsumedRecord?));
        var decoder = new BatchDecoder(countsRecords: false) { Wants = contents.ContainsKey };
        var cursor = new PartitionCursor(partition, StartPosition.Earliest) { TopicId = response.TopicId };
        foreach (var batch in response.Batches)
        {
            var count = decoder.Decode(new FetchedBatch(cursor, batch.First, offsets[0], Next: long.MaxValue));
            foreach (var record in decoder.Records.Take(count))
            {
                contents[record.Offset.Value] = record;
            }
        }

        return contents;
    }
}
