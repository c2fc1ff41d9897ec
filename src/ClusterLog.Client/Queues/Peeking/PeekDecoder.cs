using ClusterLog.Client.Consuming;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Queues;

/// <summary>Finds the records that a broker shows in the batches that came with them.</summary>
internal static class PeekDecoder
{
    /// <summary>The records in the order in which workers get them, as far as they had room. Fails where a batch is damaged.</summary>
    public static IEnumerable<PeekedRecord> Decode(TopicPartition partition, WorkState state, PeekResponse answer)
    {
        var ranges = answer.Records.Select(static range => (range.Offset, range.Count));
        var decoder = new BatchDecoder { Wants = BatchDecoder.AnyOf(ranges) };
        var cursor = new PartitionCursor(partition, StartPosition.Earliest);
        var records = new Dictionary<long, ConsumedRecord>();
        foreach (var batch in answer.Batches)
        {
            // The frame is one array, and so is each part of it.
            var count = decoder.Decode(new FetchedBatch(cursor, batch.First, From: 0, Next: long.MaxValue));
            foreach (var record in decoder.Records.AsSpan(0, count))
            {
                records[record.Offset.Value] = record;
            }
        }

        return answer.Records.SelectMany(range => Enumerable.Range(0, range.Count)
            .Where(i => records.ContainsKey(range.Offset + i))
            .Select(i => new PeekedRecord(records[range.Offset + i], state, range.Deliveries, range.Failures)
            {
                At = range.AtMs > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(range.AtMs) : null,
                Reason = range.Reason,
            }));
    }
}
