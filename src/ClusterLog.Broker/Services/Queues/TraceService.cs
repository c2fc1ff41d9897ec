using ClusterLog.Broker.Controllers.Tracing;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>Reads the log of a partition for what became of one record as work, a part at a time.</summary>
internal sealed class TraceService(ClientServices services)
{
    /// <summary>How much of the log one answer is about.</summary>
    private const long BytesMax = 64 << 20;

    /// <summary>How much of it is in memory at a time.</summary>
    private const int PartBytesMax = 4 << 20;

    /// <summary>An answer with so many events is long enough.</summary>
    private const int EventsMax = 1_000;

    public async Task<(IReadOnlyList<TracedEvent> Events, ulong Next)> TraceAsync(
        ServiceRequest request, string subscription, PartitionKey target, long offset, ulong from)
    {
        request.Access.Queue(subscription, target.Topic);
        services.RequireCaughtUp();
        FeatureGate.Require(FeatureLevel.QueueControl, "tracing a record", services.Metadata);
        var found = SubscribedPartition.Find(services, subscription, target.Topic, target.Partition, writes: false);
        var notes = new NotesWork(found.Partition)
        {
            DeadlineMilliseconds = services.Time.GetMilliseconds() + QueueWork.CommitMilliseconds,
        };
        found.Post(services, notes);
        await notes.Answer;

        request.Weigh(PartBytesMax);
        var trace = new RecordTrace(found.Subscription.Id, offset);
        var next = new LogIndex(from);
        for (var bytes = 0L; bytes < BytesMax && trace.Events.Count < EventsMax;)
        {
            var part = await ReadAsync(found, next, offset);
            using var held = part.Held;
            if (part.Entries.Count == 0)
            {
                next = LogIndex.Zero;
                break;
            }

            foreach (var entry in part.Entries)
            {
                trace.Take(entry);
                bytes += entry.SizeBytes;
            }

            next = part.Entries[^1].Index.Next;
        }

        return (trace.Events, next.Value);
    }

    private async Task<LogPart> ReadAsync(SubscribedPartition found, LogIndex from, long offset)
    {
        var work = new LogPartWork(found.Partition, from, offset, PartBytesMax);
        found.Post(services, work);
        var part = await work.Read;
        return part.Cold is not { } cold ? part : part with
        {
            Entries = await services.ColdFetches.ReadAsync(found.Partition, () => from == LogIndex.Zero
                ? cold.ReadFromOffset(offset, part.UpTo, PartBytesMax)
                : cold.ReadFromIndex(from, part.UpTo, PartBytesMax)),
        };
    }
}
