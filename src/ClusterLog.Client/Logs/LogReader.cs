using ClusterLog.Client.Consuming;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Logs;

/// <summary>Sends the reads of a <see cref="RecordLog"/>, and decodes their results. Thread safe.</summary>
internal sealed class LogReader(ClusterAccess access, LogAddress address)
{
    private const int CountMax = ReadOffsetsRequest.CountMax;
    private const int ResponseBytesMax = 1 << 20;

    private TopicPartition Partition => new(address.Topic, address.Partition);

    public async Task<RecordPage> ReadPageAsync(RecordRange range, CancellationToken cancellationToken)
    {
        var allowance = range.Allowance;
        range = range with { Allowance = null };

        // A broker limits the work for one request, so it may have passed only offsets without records.
        for (var stableOffset = (long?)null; ;)
        {
            var asking = allowance?.RunAsync(token => AskAsync(range, token), cancellationToken);
            var response = await (asking ?? AskAsync(range, cancellationToken)).ConfigureAwait(false);
            stableOffset ??= response.StableOffset;
            if (allowance?.TryKeep(response.Batches.Sum(static one => (long)one.Batch.Length)) == false)
            {
                return new RecordPage([], range) { StableOffset = stableOffset.Value };
            }

            var records = Decode(response.Batches);
            range = range with
            {
                CountMax = range.CountMax - records.Count,
                Offsets = (response.FirstOffset, response.EndOffset),
            };
            var isLast = range.CountMax <= 0 || response.FirstOffset >= response.EndOffset;
            if (isLast || records.Count > 0)
            {
                if (range.IsReverse)
                {
                    records.Reverse();
                }

                return new RecordPage(records, isLast ? null : range) { StableOffset = stableOffset.Value };
            }
        }
    }

    public async Task<long> FindOffsetAsync(RecordId id, CancellationToken cancellationToken) =>
        (await AskAsync(new() { From = id, CountMax = 0 }, cancellationToken).ConfigureAwait(false)).FirstOffset;

    public Task<IReadOnlyList<IdentifiedRecord?>> ReadAtAsync(
        IReadOnlyList<long> offsets, CancellationToken cancellationToken) => LookUpAsync(
        offsets,
        ResponseBytesMax,
        (_, response) => Decode(response.Batches).Select(static record => (record.Id.Offset, record)),
        cancellationToken);

    public Task<IReadOnlyList<RecordId?>> GetIdsAsync(
        IReadOnlyList<long> offsets, CancellationToken cancellationToken) => LookUpAsync(
        offsets,
        bytesMax: 0,
        static (asked, response) => asked
            .Zip(response.Times, static (offset, time) => (Offset: offset, Id: new RecordId(time, offset)))
            .Where(static found => found.Id.Time > 0),
        cancellationToken);

    private Task<ReadRangeResponse> AskAsync(RecordRange range, CancellationToken cancellationToken)
    {
        var request = new ReadRangeRequest(
            address,
            WireRecordId.Of(range.From),
            WireRecordId.Of(range.To),
            range.Offsets.First,
            range.Offsets.End,
            range.IsReverse,
            (int)Math.Min(range.CountMax, CountMax),
            range.PageBytesMax);
        return access.AskLeaderAsync<ReadRangeRequest, ReadRangeResponse>(Partition, request, cancellationToken);
    }

    private async Task<IReadOnlyList<T?>> LookUpAsync<T>(
        IReadOnlyList<long> offsets,
        int bytesMax,
        Func<long[], ReadOffsetsResponse, IEnumerable<(long Offset, T Value)>> select,
        CancellationToken cancellationToken)
        where T : struct
    {
        long[] sorted = [.. offsets.Where(static offset => offset is >= 0 and < long.MaxValue).Distinct().Order()];
        var found = new Dictionary<long, T?>(sorted.Length);
        for (var done = 0; done < sorted.Length;)
        {
            var asked = sorted[done..Math.Min(sorted.Length, done + CountMax)];
            var response = await access.AskLeaderAsync<ReadOffsetsRequest, ReadOffsetsResponse>(
                Partition, new(address, asked, bytesMax), cancellationToken).ConfigureAwait(false);
            foreach (var (offset, value) in select(asked, response))
            {
                found[offset] = value;
            }

            done += response.Count;
        }

        return [.. offsets.Select(offset => found.GetValueOrDefault(offset))];
    }

    private List<IdentifiedRecord> Decode(IReadOnlyList<IdentifiedBatch> batches)
    {
        var records = new List<IdentifiedRecord>();
        if (batches.Count == 0)
        {
            return records;
        }

        var decoder = new BatchDecoder();
        var topicId = address.TopicId != default ? address.TopicId : access.Metadata.Current.FindTopicId(address.Topic);
        var cursor = new PartitionCursor(Partition, StartPosition.AtOffset(0)) { TopicId = topicId };
        foreach (var (time, batch) in batches)
        {
            var count = decoder.Decode(new FetchedBatch(cursor, batch, From: 0, Next: 0));
            foreach (var record in decoder.Records.AsSpan(0, count))
            {
                records.Add(new(new RecordId(time, record.Offset.Value), record));
            }
        }

        return records;
    }
}
