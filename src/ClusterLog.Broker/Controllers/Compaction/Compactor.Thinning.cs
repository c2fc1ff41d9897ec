using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Quotas;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Compaction;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Controllers.Compaction;

/// <content>Gives back the space of deleted records where the log cannot be cut.</content>
internal sealed partial class Compactor
{
    /// <summary>
    /// How long the segment writer gets to seal segments. Those that it misses are thinned in the next round.
    /// </summary>
    private static readonly TimeSpan SealTime = TimeSpan.FromMilliseconds(200);

    private Dictionary<GroupId, LogThinner> _thinners = [];

    private async Task ThinAllAsync(CancellationToken cancellationToken)
    {
        if (_storage.HasFullDirectory || Tenants is { IsAnyNearlyFull: true })
        {
            await SealTrimmedAsync(cancellationToken);
        }

        var known = _thinners;
        _thinners = [];
        foreach (var partition in _metadata().ByGroup.Values.Where(MayRewrite))
        {
            var (group, tenant) = (partition.Group, TenantOf(partition));
            if (_storage.CompactionOf(group, _pace) is { SealedOffset: > 0 } log
                && await _shards.AskAsync(group, shard => FindThinning(shard, group, tenant)) is { } thinning)
            {
                _thinners[group] = known.TryGetValue(group, out var thinner) && thinner.Life == log.Life ? thinner : new LogThinner(log.Life);
                _thinners[group].IsEager = tenant is { IsFull: true };
                await TryRewriteAsync(partition, () => ThinAsync(partition, log, thinning, cancellationToken));
            }
        }
    }

    /// <summary>On a full disk, or for a full tenant, no write comes that would end a segment.</summary>
    private async Task SealTrimmedAsync(CancellationToken cancellationToken)
    {
        foreach (var partition in _metadata().ByGroup.Values.Where(MayRewrite))
        {
            var (group, tenant) = (partition.Group, TenantOf(partition));
            if (_storage.CompactionOf(group, _pace) is { GrowingBytes: > 0 } log
                && (log.IsDiskFull || IsWorthSealing(log, tenant))
                && await _shards.AskAsync(group, shard => FindThinning(shard, group, tenant)) is { } thinning
                && thinning.Freed.End > log.SealedOffset)
            {
                log.EndGrowing();
            }
        }

        await Task.Delay(SealTime, _time, cancellationToken);
    }

    /// <summary>A tenant can stay nearly full for long, and must not get a tiny segment from each round.</summary>
    private static bool IsWorthSealing(LogCompaction log, TenantAccount? tenant) => tenant is { IsFull: true }
        || (tenant is { IsNearlyFull: true } && log.GrowingBytes >= PartitionProgress.EarlyBytes);

    private static Thinning? FindThinning(Shard shard, GroupId group, TenantAccount? tenant)
    {
        if (shard.Find(group) is not { IsStopped: false, Machine: Partition { Trimmer.Holds.IsEmpty: true } partition } replica)
        {
            return null;
        }

        // A log is cut in whole segments at a checkpoint, so a manual trim or a new limit may leave most of it on disk.
        var isFull = replica.Log.Storage.State == StorageState.Full || tenant is { IsNearlyFull: true };
        // Compaction merges old segments with new ones, which would keep expired records until those expire too.
        var isUncut = (isFull || !partition.Address.Config.HasRetention || partition.Address.Config.MayHaveCompacted)
            && replica.Log.FirstOffsetOnDisk < partition.StartOffset
            && replica.Services.FeatureLevel() >= FeatureLevel.Safeguards;

        // In a topic altered to compact, a freed record may be its key's latest value.
        var freed = partition.Address.Config.Cleanup.HasFlag(CleanupPolicy.Compact) ? FreedOffsets.None : partition.Freed;
        var deleted = isUncut ? freed.With([(0, partition.StartOffset)]) : freed;
        var limitsRecords = isFull || partition.Address.Config.MayHaveCompacted;
        if (limitsRecords)
        {
            // Limiting the records instead of the segments lets the segment that holds the limit shrink too.
            deleted = new FreedOffsets(OffsetRanges.Intersect(deleted.Ranges, [(0, partition.ThinnableTo)]));
        }

        return deleted.IsEmpty ? null : new Thinning(deleted, limitsRecords ? long.MaxValue : partition.ThinnableTo);
    }

    private async Task ThinAsync(PartitionInfo partition, LogCompaction log, Thinning thinning, CancellationToken cancellationToken)
    {
        var before = log.SealedBytes(0).All;
        await _thinners[partition.Group].RunAsync(log, thinning.Freed, thinning.Until, cancellationToken);
        var after = log.SealedBytes(0).All;
        if (after < before)
        {
            _logger.PartitionThinned(partition, before, after);
        }
    }

    private sealed record Thinning(FreedOffsets Freed, long Until);
}
