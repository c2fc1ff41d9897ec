using System.Runtime.CompilerServices;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Queues;

/// <summary>Peeks at one partition, in as many requests as the broker's limits on records and bytes require.</summary>
internal sealed class PeekReader(ClusterAccess access, string subscription, TopicPartition partition, WorkState state)
{
    /// <summary>
    /// Reads in delivery order. Workers that take records between two requests can make it miss others.
    /// </summary>
    public async IAsyncEnumerable<PeekedRecord> ReadAsync(
        int recordsMax, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        HashSet<Offset> seen = [];
        long? first = null;
        for (var (skip, pageMax) = (0, ProtocolLimits.PeekedRecordsMax); seen.Count < recordsMax;)
        {
            var count = Math.Min(pageMax, recordsMax - seen.Count);
            var page = await AskAsync(skip, count, cancellationToken).ConfigureAwait(false);
            var listed = page.Records.SelectMany(OffsetsOf).ToList();
            if (listed.Count == 0)
            {
                yield break;
            }

            if (skip > 0 && listed[0] == first)
            {
                throw new ClusterLogException(
                    ErrorCode.FeatureLevelTooLow,
                    $"Upgrade the leader of {partition} to peek at more than {skip} records.");
            }

            // Batches fill the response by offset, so only the records before the first one without room are in order.
            var end = EndOf(page);
            var fitted = listed.TakeWhile(offset => offset < end).Count();
            foreach (var peeked in PeekDecoder.Decode(partition, state, page).IntersectBy(listed[..fitted], OffsetOf))
            {
                if (seen.Add(peeked.Record.Offset))
                {
                    yield return peeked;
                }
            }

            if (fitted == listed.Count && fitted < count)
            {
                yield break;
            }

            first = skip == 0 ? listed[0] : first;
            skip += fitted;
            pageMax = Math.Clamp(fitted == listed.Count ? 2 * pageMax : fitted, 1, ProtocolLimits.PeekedRecordsMax);
        }
    }

    private Task<PeekResponse> AskAsync(int skip, int count, CancellationToken cancellationToken) =>
        access.AskLeaderAsync<PeekRequest, PeekResponse>(
            partition,
            new(subscription, partition.Topic, partition.Partition, state, count, int.MaxValue) { Skip = skip },
            cancellationToken);

    private static IEnumerable<long> OffsetsOf(PeekedRecords run) =>
        Enumerable.Range(0, run.Count).Select(i => run.Offset + i);

    private static long OffsetOf(PeekedRecord peeked) => peeked.Record.Offset.Value;

    /// <summary>The first offset that had no room. A response without batches lists only deleted records.</summary>
    private static long EndOf(PeekResponse page) =>
        page.Batches is [.., var last] && RecordBatchHeader.TryRead(last.FirstSpan, out var header)
            ? header.NextOffset
            : long.MaxValue;
}
