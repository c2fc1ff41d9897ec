using System.Runtime.CompilerServices;
using ClusterLog.Client.Logs;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <summary>
/// Reads, hides and trims the records of one partition by <see cref="RecordId"/>. Reads reflect all changes that were
/// acknowledged before the call, and return only <i>visible</i> records: committed, and neither deleted nor hidden.
/// Needs feature level 30. Thread safe, and needs no disposal.
/// </summary>
/// <remarks>Every call throws <see cref="ClusterLogException"/> if it fails or does not succeed in time.</remarks>
public sealed class RecordLog
{
    private const int CountMax = ReadOffsetsRequest.CountMax;

    private readonly ClusterAccess _access;
    private readonly LogReader _reader;
    private readonly LogAddress _address;

    internal RecordLog(ClusterAccess access, TopicPartition partition, Guid topicId)
    {
        (_access, Partition) = (access, partition);
        _address = new(partition.Topic, partition.Partition, topicId);
        _reader = new LogReader(access, _address);
    }

    /// <summary>The partition.</summary>
    public TopicPartition Partition { get; }

    internal LogAddress Address => _address;

    /// <summary>Reads the first page of a range: at most 10,000 records.</summary>
    public Task<RecordPage> ReadPageAsync(RecordRange range, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(range);
        ArgumentOutOfRangeException.ThrowIfNegative(range.CountMax);
        ArgumentOutOfRangeException.ThrowIfLessThan(range.PageBytesMax, 1);
        RequireValid(range.From);
        RequireValid(range.To);
        return _reader.ReadPageAsync(range, cancellationToken);
    }

    /// <summary>Reads a range, page by page. It ends where the partition ended when the enumeration began.</summary>
    public async IAsyncEnumerable<IdentifiedRecord> ReadAsync(
        RecordRange range, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(range);
        for (var rest = range; rest is not null;)
        {
            var page = await ReadPageAsync(rest, cancellationToken).ConfigureAwait(false);
            foreach (var record in page.Records)
            {
                yield return record;
            }

            rest = page.Rest;
        }
    }

    /// <summary>Reads the records at some offsets, which may be in any order.</summary>
    /// <returns>One element per offset; null where there is no visible record.</returns>
    public Task<IReadOnlyList<IdentifiedRecord?>> ReadAtAsync(
        IReadOnlyList<long> offsets, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(offsets);
        return _reader.ReadAtAsync(offsets, cancellationToken);
    }

    /// <summary>
    /// Gets the ids of some offsets, which may be in any order. It includes hidden records. To check an id, compare it
    /// with the id of its offset.
    /// </summary>
    /// <returns>One element per offset; null if it is not readable yet, or was deleted some time ago.</returns>
    public Task<IReadOnlyList<RecordId?>> GetIdsAsync(
        IReadOnlyList<long> offsets, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(offsets);
        return _reader.GetIdsAsync(offsets, cancellationToken);
    }

    /// <summary>
    /// Finds the first offset whose id is at least <paramref name="id"/>: the position for a consumer or subscription
    /// that is to start there. The result lies between the partition's first offset and its end.
    /// </summary>
    public Task<long> FindOffsetAsync(RecordId id, CancellationToken cancellationToken = default)
    {
        RequireValid(id);
        return _reader.FindOffsetAsync(id, cancellationToken);
    }

    /// <summary>Gets the length and the last id.</summary>
    public async Task<RecordLogDescription> DescribeAsync(CancellationToken cancellationToken = default)
    {
        var found = await _access.AskLeaderAsync<DescribeLogRequest, DescribeLogResponse>(
            Partition, new(_address), cancellationToken).ConfigureAwait(false);
        return new(found.Length, found.FirstOffset, found.StableOffset, found.LastId.ToId(), found.LastHiddenId.ToId())
        {
            RecordsAdded = found.StableOffset - found.EmptyOffsets,
            PromotionOffset = found.PromotionOffset >= 0 ? found.PromotionOffset : null,
        };
    }

    /// <summary>
    /// Hides records from every <see cref="RecordLog"/> of the partition, and from each
    /// <see cref="NamedConsumer"/>. Other consumers and workers still get them.
    /// An id that no visible record has is ignored. Each 10,000 ids are one commit.
    /// </summary>
    /// <returns>How many records were visible before. It can be too low if a leader change caused a retry.</returns>
    /// <exception cref="ClusterLogException"><see cref="ErrorCode.TooManyHiddenRecords"/>.</exception>
    public async Task<int> HideAsync(IReadOnlyList<RecordId> ids, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(ids);
        var count = 0;
        foreach (var chunk in ids.Where(IsValid).Select(WireRecordId.Of).Chunk(CountMax))
        {
            var response = await _access.AskLeaderAsync<HideRecordsRequest, HideRecordsResponse>(
                Partition, new(_address, chunk), cancellationToken).ConfigureAwait(false);
            count += response.Count;
        }

        return count;
    }

    /// <summary>
    /// Deletes the oldest records, for all readers and subscriptions, so that at most <paramref name="length"/> visible
    /// ones remain.
    /// </summary>
    /// <returns>How many visible records were deleted. It can be too low if a leader change caused a retry.</returns>
    public Task<long> TrimToLengthAsync(
        long length, TrimOptions options = default, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        return TrimAsync(length, RecordId.Min, options, cancellationToken);
    }

    /// <summary>Deletes the records below an id, for all readers and subscriptions.</summary>
    /// <inheritdoc cref="TrimToLengthAsync" path="/returns"/>
    public Task<long> TrimBeforeAsync(
        RecordId id, TrimOptions options = default, CancellationToken cancellationToken = default)
    {
        RequireValid(id);
        return TrimAsync(long.MaxValue, id, options, cancellationToken);
    }

    private static bool IsValid(RecordId id) => id is { Time: >= 0, Offset: >= 0 };

    private static void RequireValid(RecordId id, [CallerArgumentExpression(nameof(id))] string? name = null)
    {
        if (!IsValid(id))
        {
            throw new ArgumentOutOfRangeException(name, id, "The time and the offset of an id must not be negative.");
        }
    }

    private async Task<long> TrimAsync(
        long length, RecordId minId, TrimOptions options, CancellationToken cancellationToken)
    {
        var limit = options.Limit ?? long.MaxValue;
        ArgumentOutOfRangeException.ThrowIfNegative(limit, nameof(options));
        var request = new TrimLogRequest(_address, length, WireRecordId.Of(minId), options.IsApproximate, limit);
        var response = await _access.AskLeaderAsync<TrimLogRequest, TrimLogResponse>(
            Partition, request, cancellationToken).ConfigureAwait(false);
        return response.Count;
    }
}
