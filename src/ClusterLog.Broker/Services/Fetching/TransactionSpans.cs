using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>Tells a link which of the batches that it fetches were written in transactions.</summary>
internal static class TransactionSpans
{
    /// <param name="batchCount">How many of the read's batches the response has.</param>
    public static IReadOnlyList<TransactionSpan> Of(in PartitionRead read, in LinkRead link, int batchCount)
    {
        if (link.TransactionalProducers is not { } producers)
        {
            return [];
        }

        List<TransactionSpan> spans = [];
        Dictionary<long, int> openSpans = [];
        foreach (var entry in read.Entries.Where(static entry => entry.Kind == EntryKind.Data).Take(batchCount))
        {
            _ = RecordBatchHeader.TryRead(entry.Payload.Span, out var header);
            if (header.Attributes.IsControl || read.Aborted.Contains(entry.BaseOffset))
            {
                openSpans.Remove(header.ProducerId);
            }
            else if (openSpans.TryGetValue(header.ProducerId, out var index))
            {
                spans[index] = spans[index] with { End = entry.NextOffset };
            }
            else if (producers.Contains(header.ProducerId))
            {
                openSpans[header.ProducerId] = spans.Count;
                spans.Add(new(header.ProducerId, header.ProducerEpoch, entry.BaseOffset, entry.NextOffset));
            }
        }

        return spans;
    }
}
