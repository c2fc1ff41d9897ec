using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>A partition's record ids and hidden records. Owned by the group's shard.</summary>
internal sealed class PartitionIds(Partition partition, IdMarks marks) : IPartitionFeature
{
    private const long SweepDelayMs = 1_000;
    private const long SweepIntervalMs = 10_000;

    /// <summary>Replicated.</summary>
    public IdMarks Marks => marks;

    /// <summary>Replicated.</summary>
    public HiddenOffsets Hidden { get; private set; } = new();

    /// <summary>The highest id that was ever hidden. Replicated.</summary>
    public RecordId LastHiddenId { get; private set; }

    /// <summary>
    /// On a leader, the visible records that the entry just applied has hidden or trimmed; null if it was refused.
    /// </summary>
    public long? LastCount { get; private set; }

    public VisibleRecords Visible => new(partition, Hidden);

    private Replica Replica => partition.Replica;

    public static PartitionIds Restore(Partition partition, StoredIds stored)
    {
        var ids = new PartitionIds(partition, new IdMarks(stored.Marks, stored.Newest));
        ids.ReplaceHidden(stored);
        return ids;
    }

    /// <summary>Shares the state, so it must be encoded at once.</summary>
    public StoredIds Capture() => new(marks.All, marks.Newest, Hidden.Ranges, WireRecordId.Of(LastHiddenId));

    /// <summary>A copy for a backup or a link, whose one mark still lacks its exact time.</summary>
    public (StoredIds Draft, IdBounds Start) Export()
    {
        var start = BoundsAt(partition.StartOffset);
        var draft = Capture() with { Marks = [new(partition.StartOffset, start.Low)], Hidden = [.. Hidden.Ranges] };
        return (draft, start);
    }

    /// <summary>Applies an exported copy. The caller then trims to its mark.</summary>
    public void Import(StoredIds copy)
    {
        marks.Raise(copy.Marks[0]);
        ReplaceHidden(copy);
        Hidden.TrimTo(partition.StartOffset);
    }

    public IdBounds BoundsAt(long offset) => marks.BoundsAt(offset, partition.HighWatermark);

    /// <summary>On a serving leader.</summary>
    /// <param name="ids">Ascending, and not empty. Each is that of a committed record.</param>
    public void ProposeHide(Proposal proposal, IReadOnlyList<RecordId> ids)
    {
        var ranges = new List<(long First, long End)>();
        foreach (var offset in ids.Select(static id => id.Offset))
        {
            // Otherwise each transaction marker would separate two ranges.
            var first = partition.Records.Empty?.SkipBackwards(offset) ?? offset;
            OffsetRanges.Append(ranges, first, offset + 1);
        }

        var command = new HideCommand(ranges, WireRecordId.Of(ids[^1])).Encode();
        Replica.Propose(proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, command);
    }

    public void Apply(HideCommand hide)
    {
        var ranges = OffsetRanges.Intersect(hide.Ranges, [(partition.StartOffset, long.MaxValue)]).ToList();
        var count = Replica.Leads ? ranges.Sum(range => Visible.Count(range.First, range.End)) : 0;
        LastCount = Hidden.TryAdd(ranges) ? count : null;
        if (LastCount is not null && hide.LastId.ToId() > LastHiddenId)
        {
            LastHiddenId = hide.LastId.ToId();
        }

        SweepIn(SweepDelayMs);
    }

    /// <summary>Called for every trim, before the start offset moves.</summary>
    public void OnTrimming(long start)
    {
        LastCount = Replica.Leads ? Visible.Count(0, start) : 0;
        if (start > partition.StartOffset)
        {
            Hidden.TrimTo(start);
            marks.TrimTo(start, partition.HighWatermark);
        }
    }

    /// <summary>The leader or the settings have changed.</summary>
    public void SweepSoon() => SweepIn(SweepDelayMs);

    /// <summary>Deletes the hidden records at the start, as <c>hidden.retention.time</c> allows.</summary>
    public void OnDue(long nowMilliseconds)
    {
        var maySweep = NeedsSweep() && partition.IsServing && !partition.Retention.IsHeld;
        if (maySweep && FindSweepEnd() is var end && end > partition.FirstOffset)
        {
            var deadline = nowMilliseconds + PartitionRetention.TrimTimeoutMilliseconds;
            partition.ProposeStart(new UnattendedProposal { DeadlineMilliseconds = deadline }, end);
        }

        SweepIn(SweepIntervalMs);
    }

    private bool NeedsSweep() => Hidden.Count > 0 && Replica.Leads && partition.Address.Config is
    {
        HiddenRetentionMs: not TopicConfig.Unlimited, IsReadOnly: false, IsRestoring: false,
    };

    private void SweepIn(long milliseconds)
    {
        if (NeedsSweep())
        {
            Replica.CallAt(Replica.NowMilliseconds + milliseconds);
        }
    }

    private long FindSweepEnd()
    {
        var (first, address) = (partition.FirstOffset, partition.Address);
        var cutoff = Excess.CutoffOf(Excess.LimitOf(address.Config.HiddenRetentionMs), partition.ConfirmedNow);
        if (cutoff == Excess.NoCutoff || Hidden.Ranges[0].First > first)
        {
            return first;
        }

        var end = Math.Min(Hidden.Ranges[0].End, partition.Ages.SkipOlder(first, cutoff));
        return address.Subscriptions.IsEmpty ? end
            : partition.Queues.IsGoingBack ? first
            : Math.Min(end, partition.Queues.DoneTo);
    }

    private void ReplaceHidden(StoredIds stored)
    {
        (Hidden, LastHiddenId) = (new(), stored.LastHiddenId.ToId());
        Hidden.TryAdd(stored.Hidden);
    }

    void IPartitionFeature.OnMetadataChanged() => SweepSoon();

    void IPartitionFeature.OnLeaderChanged(bool leads) => SweepSoon();
}
