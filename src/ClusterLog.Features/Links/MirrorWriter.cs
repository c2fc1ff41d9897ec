using System.Buffers;
using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Features.Links;

/// <summary>
/// Writes to the mirror partitions that this broker leads. Thread-safe. Every call may be repeated, and throws a
/// <see cref="BrokerException"/>: NotLeader, or another transient error.
/// </summary>
internal sealed class MirrorWriter(ClientServices services)
{
    /// <summary>The highest offset of a mirror. Reaching it from 0 takes 131,072 empty batches.</summary>
    public const long OffsetMax = 1L << 48;

    private const int BatchBytesMax = ProtocolLimits.LargeFrameBytesMax - ProtocolLimits.ProduceOverheadBytesMax;
    private const int TenantRetryMs = 1000;

    /// <summary>A linearizable read.</summary>
    public Task<MirrorPosition> ReadAsync(PartitionInfo partition) => AskAsync(partition, propose: null);

    /// <summary>
    /// Appends what the log lacks, fills gaps, trims, and stores the checkpoint. Copies the bytes and takes its place
    /// in the partition's order before it first waits. Writes no entry if nothing changes.
    /// </summary>
    /// <exception cref="BrokerException">
    /// StorageFull, TooManyRequests or QuotaExceeded: backpressure; a part may be stored, and the trim is still done.
    /// OffsetOutOfRange: it does not continue the log, so read the position again. ProducerFenced: the copy has ended.
    /// InvalidBatch: it can never be stored.
    /// </exception>
    public async Task<MirrorPosition> AppendAsync(PartitionInfo partition, MirrorAppend append)
    {
        var bytes = append.Batches.Sum(static batch => batch.Length);
        if (Refuse(partition, append, bytes) is { } refusal)
        {
            // A trim may be what frees the space.
            var trim = new CopiedRange(From: 0, [], NextOffset: 0, append.StartOffset, MirrorCheckpoint.None);
            await AskAsync(partition, (mirror, proposal) => mirror.Mirror.Append(proposal, trim));
            throw refusal;
        }

        var copies = new Memory<byte>[append.Batches.Count];
        try
        {
            var records = CopyAndValidate(partition, append, copies);
            var checkpoint = append.Checkpoint ?? MirrorCheckpoint.None;
            var range = new CopiedRange(append.From, copies, append.NextOffset, append.StartOffset, checkpoint)
            {
                AgesFromCopy = append.AgesFromCopy,
                Transactions = append.Transactions,
            };
            var position = await AskAsync(partition, (mirror, proposal) => Propose(mirror, proposal, range));
            services.Traffic.Of(partition.Topic).Produced(records, int.CreateSaturating(bytes));
            return position;
        }
        finally
        {
            Array.ForEach(copies, static unused => PayloadSlice.Discard(unused));
        }
    }

    /// <summary>Ends the copy for good, also on a full disk. Appends in flight end before the fence.</summary>
    /// <param name="checkpoint"><see cref="MirrorCheckpoint.None"/> keeps the stored one.</param>
    public Task<MirrorPosition> FenceAsync(PartitionInfo partition, MirrorCheckpoint checkpoint) =>
        AskAsync(partition, (mirror, proposal) => mirror.Mirror.Fence(proposal, checkpoint));

    private static void Propose(Partition partition, Proposal proposal, CopiedRange range)
    {
        // History arrives faster than producers write, and may not fit the disk. Later, a store that is down must
        // not stop the copy.
        if (range.Batches.Length > 0 && partition.Mirror.IsInFirstCopy
            && TieringPlan.RestoreBacklogOf(partition, isLast: false) is > 0 and var bytes)
        {
            proposal.Fail(
                ErrorCode.TooManyRequests, $"{partition.Address} has {bytes} bytes that wait for the object store.");
            return;
        }

        partition.Mirror.Append(proposal, range);
    }

    private static string? FindProblem(ReadOnlySpan<byte> batch, in RecordBatchHeader header, long from, long end) =>
        PartitionImport.FindProblem(batch, header)
        ?? (header.BaseOffset < from || header.BaseOffset > end - header.OffsetCount
            ? $"its {header.OffsetCount} offsets are not within {from} to {end - 1}"
            : null);

    private static BrokerException Invalid(PartitionInfo partition, long offset, string problem) =>
        new(ErrorCode.InvalidBatch, $"The batch at offset {offset} of {partition} cannot be stored: {problem}.");

    private Task<MirrorPosition> AskAsync(PartitionInfo partition, Action<Partition, Proposal>? propose) =>
        partition.Config.IsRestoring
            ? Task.FromException<MirrorPosition>(
                new BrokerException(ErrorCode.LeaderNotAvailable, $"{partition} is being restored from a backup."))
            : services.AskLeaderAsync(partition, static (Partition mirror) => mirror.Mirror.Position, propose);

    /// <summary>Applies the backpressure of producers, and charges the tenant.</summary>
    private BrokerException? Refuse(PartitionInfo partition, MirrorAppend append, long bytes)
    {
        var (shards, broker) = (services.Shards.Services, services.Options.BrokerId);
        if (bytes == 0)
        {
            var isTrim = append.Checkpoint is null && append.From == append.NextOffset;
            return isTrim ? null : WriteCheck.RefuseProgress(shards, partition, broker);
        }

        var refusal = WriteCheck.RefuseRecords(shards, partition, broker);
        if (refusal is not null || services.Health?.Sync.Tenants is not { } tenants)
        {
            return refusal;
        }

        var diskBytes = (bytes + (append.Batches.Count * LogEntry.OverheadBytes)) * partition.Replicas.Length;
        var isMeasured = tenants.TryFindLimited(services.Metadata.Snapshot, partition.Topic, out var tenant);
        var reason = !isMeasured || tenant?.MustWait(diskBytes) == true
            ? $"The stored bytes of the tenant of {partition} are being measured."
            : tenant?.Refuse(freesSpace: false);
        if (reason is not null)
        {
            return new(ErrorCode.QuotaExceeded, reason, TenantRetryMs);
        }

        tenant?.Accept(diskBytes);
        return null;
    }

    /// <summary>Returns the number of records.</summary>
    private int CopyAndValidate(PartitionInfo partition, MirrorAppend append, Memory<byte>[] copies)
    {
        if (append.From < 0 || append.NextOffset < append.From || append.NextOffset > OffsetMax)
        {
            throw Invalid(
                partition, append.From, $"it ends at {append.NextOffset}; offsets must rise from 0 to {OffsetMax}");
        }

        var (from, records) = (append.From, 0L);
        for (var i = 0; i < copies.Length; i++)
        {
            var batch = append.Batches[i];
            if (batch.Length is < RecordBatchHeader.Size or > BatchBytesMax)
            {
                var limits = $"{RecordBatchHeader.Size} to {BatchBytesMax}";
                throw Invalid(partition, from, $"it has {batch.Length} bytes; a batch has {limits}");
            }

            copies[i] = services.Payloads.Rent((int)batch.Length);
            batch.CopyTo(copies[i].Span);
            _ = RecordBatchHeader.TryRead(copies[i].Span, out var header);
            if (FindProblem(copies[i].Span, header, from, append.NextOffset) is { } problem)
            {
                throw Invalid(partition, header.BaseOffset, problem);
            }

            (from, records) = (header.NextOffset, records + header.RecordCount);
        }

        return int.CreateSaturating(records);
    }
}
