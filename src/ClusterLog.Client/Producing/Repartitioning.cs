using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Client.Producing;

/// <summary>
/// Copies the records of a parent's unsent and refused batches into new batches, by the count after a growth. Used
/// once, by the <see cref="SenderLoop"/>.
/// </summary>
/// <param name="parent">The sender that has had a batch refused as stale.</param>
/// <param name="staleCount">The count that this batch has named.</param>
/// <param name="senders">The topic's partitions as of the next count.</param>
internal sealed class Repartitioning(
    TopicProducer topic, PartitionSender parent, int staleCount, PartitionSender[] senders)
{
    private readonly Dictionary<PartitionSender, List<ProducerBatch>> _copies = [];

    /// <summary>The records that have no new place. The caller reports and releases them.</summary>
    public List<(ProducerBatch Batch, ClusterLogException Error)> Failures { get; } = [];

    /// <summary>Copies the next batch's records. False if they cannot be read.</summary>
    public bool TryCopy(ProducerBatch batch)
    {
        if (batch.ReadRecords() is not { } records)
        {
            return false;
        }

        // Records of different batches are not merged, so that each keeps its deadline and no batch gets too large.
        Dictionary<PartitionSender, ProducerBatch> parts = [];
        for (var i = 0; i < records.Count; i++)
        {
            if (TryPlace(batch, i, records[i]) is not { } placement)
            {
                continue;
            }

            if (!parts.TryGetValue(placement.Sender, out var part))
            {
                part = parts[placement.Sender] = batch.OpenPart();
                _copies.TryAdd(placement.Sender, []);
                _copies[placement.Sender].Add(part);
            }

            batch.CopyTo(part, i, records[i], placement.PartitionCount);
        }

        return true;
    }

    /// <summary>Queues the new batches ahead of the newer records that their partitions have got meanwhile.</summary>
    public void Requeue()
    {
        foreach (var (sender, batches) in _copies)
        {
            sender.Accumulator.Prepend(batches);
        }
    }

    private Placement? TryPlace(ProducerBatch batch, int index, in BatchRecord record)
    {
        var count = batch.IsPlacedByCount(index) ? batch.PartitionCount : 0;
        if (count == 0 || count > staleCount)
        {
            return new(parent, count);
        }

        try
        {
            var headers = Array.ConvertAll(record.Headers, static one => new RecordHeader(one.Key, one.Value));
            var produced = ProducerBatch.ToProduced(topic.Name, record) with
            {
                Headers = headers.Length == 0 ? null : headers,
            };
            return topic.Place(produced, senders) ?? new(parent, PartitionCount: 0);
        }
        catch (Exception error)
        {
            // The partitioner is the caller's, whose call has returned. So the record's report carries the exception.
            var failed = batch.OpenPart();
            batch.CopyTo(failed, index, record, partitionCount: 0);
            var code = (error as ClusterLogException)?.Code ?? ErrorCode.InvalidArgument;
            var message = $"The partitioner has failed after topic '{topic.Name}' grew: {error.Message}";
            Failures.Add((failed, new(code, message, error)));
            return null;
        }
    }
}
