using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Partitions;

/// <content>Applies committed entries.</content>
internal sealed partial class Partition
{
    /// <summary>
    /// A move adds learners, enters a joint configuration and leaves it, and may promote a learner apart.
    /// </summary>
    private const int MemberChangesMax = 4;

    private ChecksumTrail _trail;

    // A replica that has left applies nothing more, so these are what it has in common with its successor.
    private ChecksumSample[] _atMemberChanges = [];

    /// <summary>The current checksum and a few earlier ones. Unused ones have offset 0.</summary>
    public ChecksumSample[] SampleChecksums() => [new(HighWatermark, Checksum), .. _trail, .. _atMemberChanges];

    /// <inheritdoc/>
    public void Apply(LogEntry entry)
    {
        switch (entry.Kind)
        {
            case EntryKind.Data:
                ApplyBatch(entry);
                break;
            case EntryKind.Command:
                ApplyCommand(entry);
                break;
            case EntryKind.Configuration:
                _atMemberChanges = [new(HighWatermark, Checksum), .. _atMemberChanges.Take(MemberChangesMax - 1)];
                break;
            default:
                // Raft's own.
                break;
        }
    }

    private void ApplyBatch(LogEntry entry)
    {
        var batch = entry.Payload.Span;
        if (!RecordBatchHeader.TryRead(batch, out var header))
        {
            throw new InvalidDataException(
                $"{Address}: the {batch.Length} bytes of entry {entry.Index} are not a record batch.");
        }

        var isGap = WasCreatedEmpty(batch, header);
        CountArrivals(header.Attributes.IsControl || isGap ? 0 : header.OffsetCount, header.MaxTimestamp);
        Span<byte> identity = stackalloc byte[CompactedBatch.IdentityBytes];
        var producedBytes = CompactedBatch.WriteIdentity(batch, header, identity);
        Ids?.Marks.Append(entry, (SizeBytes, SizeBytes + producedBytes), keepsRecent: !Address.Config.IsMirror);
        SizeBytes += producedBytes;
        Checksum = Crc32C.Append(Checksum, identity);
        _trail.Add(entry.Index, new(entry.NextOffset, Checksum));
        Terms = Terms?.After(entry, Checksum);
        _retention.Count(batch.Length);
        Delays.OnApplied(entry, header);
        HighWatermark = entry.NextOffset;
        var producedCount = header.Attributes.HasDeliveries ? ApplyDeliveries(entry, header) : header.OffsetCount;
        if (Transactions?.ApplyBatch(this, entry, header) == true)
        {
            DeliveriesFrom = Math.Min(DeliveriesFrom, entry.BaseOffset);
        }
        else if (Records.Empty is { } empty && isGap)
        {
            empty.Append(entry.BaseOffset, entry.NextOffset, header.OffsetCount);
        }

        if (header.ProducerId >= 0 && !header.Attributes.IsControl)
        {
            var appended = new AppendedBatch(header.BaseSequence, producedCount, entry.BaseOffset, producedCount - header.OffsetCount);
            _appender.OnCommitted(header.ProducerId, header.ProducerEpoch, appended);
            if (producedBytes >= _largeBatchBytesMin)
            {
                _appender.Producers.AppendLarge(header.ProducerId, appended);
            }
        }
    }

    // Not by its record count: a replica may get a batch that compaction has emptied, where others got the full one.
    public static bool WasCreatedEmpty(ReadOnlySpan<byte> batch, in RecordBatchHeader header) =>
        header.Attributes.IsCompacted
            ? CompactedBatch.OriginalCrc(batch) == 0 && CompactedBatch.OriginalLength(batch) == CompactedBatch.RecordsAt
            : header.Crc == 0 && batch.Length == CompactedBatch.RecordsAt;

    /// <summary>Takes what a committed batch says beside its records.</summary>
    /// <returns>How many records its producer had sent.</returns>
    private int ApplyDeliveries(LogEntry entry, in RecordBatchHeader header)
    {
        if (DeliveryBlock.PrioritiesOf(entry.Payload, header) is > 1 and var priorities)
        {
            Queues.Priorities.Add(priorities, entry.NextOffset);
        }

        if (!DeliveryBlock.MayHaveMessageIds(entry.Payload.Span, header))
        {
            DeliveriesFrom = Math.Min(DeliveriesFrom, entry.BaseOffset);
            return header.OffsetCount;
        }

        if (!DeliveryBlock.TryRead(entry.Payload.Span, header, out var block, out var problem))
        {
            throw new InvalidDataException($"{Address}: entry {entry.Index} is invalid: {problem}.");
        }

        if (block.IsAboutDelivery)
        {
            DeliveriesFrom = Math.Min(DeliveriesFrom, entry.BaseOffset);
        }

        if (block.HasExpiries)
        {
            Queues.Table.ExpiriesEnd = entry.NextOffset;
        }

        if (block.HasMessageIds)
        {
            MessageIds.Apply(entry, header, block);
        }

        return Math.Max(block.ProducedCount, header.OffsetCount);
    }

    private void CountArrivals(int records, long timestamp)
    {
        if (!Address.Subscriptions.IsEmpty)
        {
            (_arrivals ??= new ArrivalRate()).Add(records, timestamp, UnixNow);
        }
    }

    private void ApplyCommand(LogEntry entry)
    {
        switch (PartitionCommandCodec.Decode(entry.Payload, out var error))
        {
            case TrimCommand trim:
                ApplyTrim(trim);
                break;
            case CleanedCommand cleaned:
                Tombstones.Apply(cleaned);

                // Every replica has removed the aborted records below the horizon.
                Transactions?.TrimTo(Math.Min(Tombstones.Horizon.Effective, MessageIdsFrom));
                break;
            case AssignedCommand assigned:
                _notedAssignment = LogIndex.Max(_notedAssignment, assigned.At);
                break;
            case DurabilityCommand durability:
                _durability.Apply(durability);
                break;
            case QueueCommand queues:
                Queues.Apply(entry, queues);
                break;
            case FreeCommand free:
                Queues.Table.Free(free.Ranges, Queues.Bounds);
                break;
            case MessageIdClockCommand clock:
                var idsFrom = MessageIdsFrom;
                MessageIds.Apply(clock);
                Trimmer.OnMessageIdsExpired(idsFrom, MessageIdsFrom);
                break;
            case AppendTimeCommand mark:
                Ages.Apply(mark);
                break;
            case ExpireCommand expire:
                Trimmer.Apply(expire);
                break;
            case TrackIdsCommand track:
                Ids ??= new PartitionIds(this, track.ToMarks(StartOffset));
                break;
            case TrackTermsCommand:
                Terms ??= TermHistory.Begin(Checksum);
                break;
            case GrowthFenceCommand fence:
                Fence.Applied = fence;
                break;
            case HideCommand hide:
                Ids?.Apply(hide);
                break;
            case var other:
                ApplyOtherCommand(entry, other, error);
                break;
        }
    }

    private void ApplyOtherCommand(LogEntry entry, IPartitionCommand? command, string? error)
    {
        switch (command)
        {
            case BackupHoldCommand backup:
                Trimmer.Apply(backup);
                break;
            case ImportCommand import:
                ApplyImport(import);
                break;
            case MirroredCommand mirrored:
                Mirror.Apply(mirrored);
                ApplyTrim(new TrimCommand(mirrored.StartOffset));
                break;
            case MirrorTransactionsCommand transactions:
                Mirror.Apply(transactions);
                break;
            case MirrorFenceCommand fence:
                ApplyFence(fence);
                break;
            case ProgressCommand progress:
                progress.ApplyTo(this);
                break;
            case UploadedCommand uploaded:
                Trimmer.Apply(uploaded);
                break;
            case DataKeyCommand key:
                Trimmer.Apply(key);
                break;
            case LocalStartCommand local:
                Trimmer.Apply(local);
                break;
            case ParticipantCommand transaction:
                (Transactions ??= new()).Apply(this, entry, transaction);
                break;
            case HoldAcksCommand hold:
                (Transactions ??= new()).Apply(this, hold);
                break;
            case HoldTrimCommand trim:
                (Transactions ??= new()).Apply(trim);
                break;
            case TrackResumedCommand:
                _appender.Producers.TracksResumed = true;
                break;
            case EvictProducersCommand evict:
                Producers.EvictBefore(evict.BeforeOffset, Transactions);
                break;
            case TrackEmptyCommand:
                TrackEmptyCommand.Apply(this);
                break;
            case DuplicatesCommand duplicates:
                _appender.OnCommitted(
                    duplicates.ProducerId, duplicates.Epoch, duplicates.Batch with { SkippedCount = duplicates.Batch.RecordCount });
                break;
            default:
                // To pass over what cannot be read would make this replica differ from those that can.
                throw new InvalidDataException(
                    $"{Address}: entry {entry.Index} is not a command that this version supports: {error}");
        }
    }

    public void ApplyTrim(TrimCommand trim)
    {
        Trimmer.Apply(trim);
        Transactions?.TrimTo(Math.Min(Trimmer.KeptFrom, MessageIdsFrom));
        Records.Empty?.TrimTo(StartOffset);
    }

    private void ApplyFence(MirrorFenceCommand fence)
    {
        Mirror.Apply(fence);
        if (Records.Empty?.CountIn(StartOffset, HighWatermark) > 0)
        {
            // Otherwise workers would lease the offsets of the gaps.
            DeliveriesFrom = Math.Min(DeliveriesFrom, StartOffset);
        }
    }

    private void ApplyImport(ImportCommand import)
    {
        Trimmer.Apply(new TrimCommand(import.StartOffset));
        Trimmer.Apply(new ExpireCommand(LogIndex.Zero, import.ExpiredTo, []));
        import.Times?.TrimTo(StartOffset);
        Ages.Times = import.Times ?? Ages.Times;
        RestoreMirror(import.Mirror);
        ImportIds(import.Ids);
        import.Queues.TrimTo(StartOffset);
        import.Queues.ExpiriesEnd = _queues?.Table.ExpiriesEnd ?? 0;
        var isUnused = import.Queues is { Count: 0, ExpiriesEnd: 0, Freed.IsEmpty: true, Delays: null };
        RestoreQueues(isUnused ? null : import.Queues);

        // Queues estimate record sizes from this, over all offsets.
        SizeBytes = Math.Max(SizeBytes, import.SizeBytes);
        DeliveriesFrom = import.SortedFrom < HighWatermark ? Math.Min(DeliveriesFrom, import.SortedFrom) : DeliveriesFrom;
    }
}
