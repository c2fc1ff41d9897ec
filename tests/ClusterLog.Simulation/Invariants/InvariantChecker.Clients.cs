using System.Buffers;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Simulation.Workload;

namespace ClusterLog.Simulation.Invariants;

/// <content>What clients were told.</content>
internal sealed partial class InvariantChecker
{
    /// <summary>A producer hears where the records of its batch are, of which some were there before by their message ids.</summary>
    public void Acknowledged(GroupId group, IReadOnlyList<long> offsets, ProducerBatch batch) =>
        GroupOf(group).Identified.Acknowledged(offsets, batch, GroupOf(group).FindOffset);

    /// <summary>A producer hears that its batch is written, by a majority.</summary>
    public void Acknowledged(GroupId group, long baseOffset, in RecordBatchHeader sent)
    {
        var record = GroupOf(group);
        var entry = record.FindOffset(baseOffset);
        if (entry is null || entry.BaseOffset != baseOffset || entry.Kind != EntryKind.Data
            || !RecordBatchHeader.TryRead(entry.Payload.Span, out var written) || written.Crc != sent.Crc)
        {
            throw Violation(
                Invariant.AcknowledgedIsCommitted,
                $"group {group} acknowledged a batch of producer {sent.ProducerId}, sequence {sent.BaseSequence}, at offset "
                + $"{baseOffset}; committed there is {(entry is null ? "nothing" : Show(entry))}");
        }

        record.AcknowledgedEnd = Math.Max(record.AcknowledgedEnd, baseOffset + sent.RecordCount);
    }

    /// <summary>A consumer is given a batch by a broker.</summary>
    /// <returns>The batch as an entry of the log.</returns>
    public LogEntry Served(GroupId group, ReadOnlyMemory<byte> batch)
    {
        if (!RecordBatchHeader.TryRead(batch.Span, out var header)
            || GroupOf(group).FindOffset(header.BaseOffset) is not { } known)
        {
            throw Violation(
                Invariant.ServedIsCommitted,
                $"group {group} served offset {header.BaseOffset}, which is not committed");
        }

        var entry = known with
        {
            Term = new Term(header.Term),
            BaseOffset = header.BaseOffset,
            OffsetCount = header.OffsetCount,
            Payload = batch,
        };
        Served(group, entry);
        return entry;
    }

    /// <summary>A consumer is given an entry by a broker.</summary>
    public void Served(GroupId group, LogEntry entry)
    {
        var record = GroupOf(group);
        var index = entry.Index.Value;
        if (index > record.Committed || record.CommittedAt(index).Entry.Term != entry.Term
            || !IsSame(record, record.CommittedAt(index).Entry, entry))
        {
            throw Violation(
                Invariant.ServedIsCommitted,
                $"group {group} served {Show(entry)}; committed there is "
                + (index > record.Committed ? "nothing" : Show(record.CommittedAt(index).Entry))
                + (index <= record.Committed ? $" ({record.Keyed?.Refuse(record.CommittedAt(index).Entry, entry)})" : ""));
        }
    }

    /// <summary>An entry as it was produced, where it lacks nothing but records that are freed; else as it is.</summary>
    public LogEntry WithFreed(GroupId group, LogEntry entry) =>
        GroupOf(group) is var record && record.FindOffset(entry.BaseOffset) is { } produced && record.Freed.IsThinned(produced, entry)
            ? produced
            : entry;

    /// <summary>A worker is given records by a broker, in batches that may hold others too.</summary>
    /// <returns>All that are in the batches.</returns>
    public IReadOnlyDictionary<long, WorkloadRecord> Leased(GroupId group, LeaseRead read)
    {
        var records = new Dictionary<long, WorkloadRecord>();
        foreach (var batch in read.Batches)
        {
            WorkloadRecord.Read(batch.ToArray(), records);
        }

        foreach (var lease in read.Leases)
        {
            for (var offset = lease.First; offset < lease.First + lease.Count; offset++)
            {
                var committed = new Dictionary<long, WorkloadRecord>();
                WorkloadRecord.Read(GroupOf(group).FindOffset(offset)?.Payload ?? default, committed);
                if (!records.TryGetValue(offset, out var record) || record != committed.GetValueOrDefault(offset))
                {
                    throw Violation(
                        Invariant.ServedIsCommitted,
                        $"group {group} leased offset {offset} as {record}; committed there is {committed.GetValueOrDefault(offset)}");
                }
            }
        }

        return records;
    }

    /// <summary>When a lease began by the clock of the leader that gave it, in Unix milliseconds.</summary>
    /// <param name="token">The index of its entry.</param>
    public long TimeOfLease(GroupId group, ulong token) =>
        ((QueueCommand)PartitionCommandCodec.Decode(GroupOf(group).CommittedAt(token).Entry.Payload, out _)!).Now;

    /// <summary>The time of the latest lease, up to a token, that picked an offset of a sorted queue.</summary>
    public long? TimeOfPick(GroupId group, LogIndex subscription, long offset, ulong token)
    {
        for (var index = token; index > 0; index--)
        {
            var entry = GroupOf(group).CommittedAt(index).Entry;
            if (entry.Kind == EntryKind.Command
                && PartitionCommandCodec.Decode(entry.Payload, out _) is QueueCommand command
                && command.Changes.OfType<LeaseChange>().Any(Picks))
            {
                return command.Now;
            }
        }

        return null;

        bool Picks(LeaseChange lease) => lease.Subscription == subscription
            && (lease.Picks ?? []).Any(pick => pick.First <= offset && offset < pick.First + pick.Count);
    }

    /// <summary>A linearizable read begins: what it shows may not be older than the offset returned.</summary>
    public long ReadBegins(GroupId group) => GroupOf(group).AcknowledgedEnd;

    /// <summary>A linearizable read of the offset after the last record has ended.</summary>
    public void ReadEnds(GroupId group, long begunAt, long offset)
    {
        var record = GroupOf(group);
        if (offset < begunAt)
        {
            throw Violation(
                Invariant.ReadIsFresh,
                $"group {group}: a linearizable read found the end at {offset}, and {begunAt} was acknowledged before it began");
        }

        if (offset > record.CommittedEnd)
        {
            throw Violation(
                Invariant.ServedIsCommitted,
                $"group {group}: a read found the end at {offset}, and committed is {record.CommittedEnd}");
        }
    }
}
