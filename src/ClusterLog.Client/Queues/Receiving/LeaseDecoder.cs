using System.Runtime.CompilerServices;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Consuming;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Queues;

/// <summary>Finds the records that leases name in the batches that came with them. One thread at a time.</summary>
/// <param name="loan">Takes the frames that the records refer to; null to copy the records.</param>
internal sealed class LeaseDecoder(FrameLoan? loan = null)
{
    /// <summary>Up to this many offsets, the records between the leases are decoded too, which is cheaper.</summary>
    private const int UnselectedMax = 1 << 16;

    private readonly BatchDecoder _decoder = new(countsRecords: false) { Borrows = loan is not null };

    /// <summary>Whether to keep the order of offsets, as an answer with several records of one key needs.</summary>
    public bool KeepsOrder { get; init; }

    /// <summary>The records by offset, but the most urgent first; the answer's batches are used up. Omits what cannot be decoded.</summary>
    public IReadOnlyList<LeasedRecord> Decode(ReceiveResponse answer, out ClusterLogException? error)
    {
        error = null;
        var id = new TopicPartition(answer.Topic, answer.Partition);
        var (from, end) = (answer.Leases[0].Offset, answer.Leases[^1].Offset + answer.Leases[^1].Count);
        var cursor = new PartitionCursor(id, StartPosition.AtOffset(from), end) { TopicId = answer.TopicId };
        var records = new List<StrongBox<LeasedRecord>>(answer.Leases.Count);
        var lease = 0;
        _decoder.Wants = end - from <= UnselectedMax
            ? null
            : BatchDecoder.AnyOf(answer.Leases.Select(static one => (one.Offset, one.Count)));
        foreach (var batch in answer.Batches)
        {
            // The frame is one array, and so is each part of it.
            var count = _decoder.DecodePrefix(new FetchedBatch(cursor, batch.First, from, end), out var damage);
            error ??= damage;
            foreach (ref readonly var record in _decoder.Records.AsSpan(0, count))
            {
                while (lease < answer.Leases.Count && answer.Leases[lease].Offset + answer.Leases[lease].Count <= record.Offset.Value)
                {
                    lease++;
                }

                if (lease < answer.Leases.Count && answer.Leases[lease] is var one && one.Offset <= record.Offset.Value)
                {
                    records.Add(new(new LeasedRecord(record, (long)one.Token, one.Deliveries, one.Failures) { IsSuspect = one.IsSuspect }));
                }
            }

            // A gateway has a decoder per consumer, and no budget counts the records that it would keep alive.
            _decoder.Clear();
        }

        if (answer.Batches.Count > 0 && loan is not null)
        {
            loan.Add(answer.Batches[0].First);
        }
        else if (answer.Batches.Count > 0)
        {
            FrameMemory.Return(answer.Batches[0].First);
        }

        // Answers have them by offset, also those that were chosen for their priority.
        // Of suspects, the likeliest culprit goes last.
        var sorts = !KeepsOrder && records.Exists(static one => one.Value.Record.Priority > 0 || one.Value.IsSuspect);
        return new LeasedRecordList(sorts
            ? [.. records.OrderByDescending(static one => one.Value.Record.Priority).ThenBy(static one => one.Value.IsSuspect ? one.Value.Failures : 0)]
            : records);
    }
}
