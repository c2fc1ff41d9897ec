using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Raft;
using ClusterLog.Storage.Compaction;

namespace ClusterLog.Broker.Controllers.Compaction;

/// <content>Gives back the space of deleted records where the log cannot be cut.</content>
internal sealed partial class Compactor
{
    private Dictionary<GroupId, LogThinner> _thinners = [];

    private async Task ThinAllAsync(CancellationToken cancellationToken)
    {
        var known = _thinners;
        _thinners = [];
        foreach (var partition in _metadata().ByGroup.Values.Where(MayRewrite))
        {
            var group = partition.Group;
            if (_storage.CompactionOf(group, _pace) is { SealedOffset: > 0 } log
                && await _shards.AskAsync(group, shard => FindThinning(shard, group)) is { } thinning)
            {
                _thinners[group] = known.TryGetValue(group, out var thinner) && thinner.Life == log.Life ? thinner : new LogThinner(log.Life);
                await TryRewriteAsync(partition, () => ThinAsync(partition, log, thinning, cancellationToken));
            }
        }
    }

    private static Thinning? FindThinning(Shard shard, GroupId group)
    {
        if (shard.Find(group) is not { IsStopped: false, Machine: Partition { Trimmer.Holds.IsEmpty: true } partition } replica)
        {
            return null;
        }

        // A log is cut at a checkpoint. Without retention it keeps few, so a manual trim may leave most of it on disk.
        var isUncut = !partition.Address.Config.HasRetention
            && replica.Log.FirstOffset < partition.StartOffset
            && replica.Services.FeatureLevel() >= FeatureLevel.Safeguards;

        // In a topic altered to compact, a freed record may be its key's latest value.
        var freed = partition.Address.Config.Cleanup.HasFlag(CleanupPolicy.Compact) ? FreedOffsets.None : partition.Freed;
        var deleted = isUncut ? freed.With([(0, partition.StartOffset)]) : freed;
        return deleted.IsEmpty ? null : new Thinning(deleted, partition.ThinnableTo);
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
