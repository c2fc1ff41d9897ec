using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Replication.Foundation.Clocks;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Compaction;

namespace ClusterLog.Broker.Controllers.Compaction;

/// <content>The runs: over the partition that was chosen, and over parents.</content>
internal sealed partial class Compactor
{
    private async Task CompactAsync(
        PartitionInfo partition, LogCompaction log, CompactionStep step, CancellationToken cancellationToken)
    {
        var (started, group) = (_time.GetTimestamp(), partition.Group);
        var progress = ProgressOf(group, log);
        var earlier = progress.Latest;
        var before = log.SealedBytes(0).All;
        var horizon = _horizons.Of(group).At(ClusterClock.Of(_time).ConfirmedMs, partition.Config.TombstoneGraceMs);
        if (await PrepareAsync(partition, earlier.To, step, cancellationToken) is not { } compactor)
        {
            return;
        }

        var outcome = step == CompactionStep.Compact
            ? await compactor.RunAsync(log, earlier.To, horizon, cancellationToken)
            : await compactor.DropTombstonesAsync(log, earlier, horizon, cancellationToken);
        var isCut = !ReferenceEquals(progress.Life, log.Life) || (step == CompactionStep.Compact
            ? outcome.To <= earlier.To
            : outcome.Remaining.First < Math.Min(horizon, earlier.To));
        if (isCut)
        {
            PutOff(partition, "Its segments or settings changed during compaction.");
            return;
        }

        _compacted.Add(group);
        progress.Note(outcome, step);
        _clean.Set(group, progress.Life, outcome.CleanTo);
        Counters.RunEnded(outcome.Superseded, outcome.Tombstones, before, log.SealedBytes(0).All);
        _logger.PartitionCompacted(
            partition,
            outcome.To,
            before,
            log.SealedBytes(0).All,
            outcome.Superseded,
            outcome.Tombstones,
            _time.GetElapsedTime(started).TotalSeconds);
    }

    private async Task CompactParentsAsync(CancellationToken cancellationToken)
    {
        var snapshot = _metadata();
        var parents = snapshot.ByGroup.Values.Where(one => IsReplacedByChildren(one) && MayRewrite(one));
        foreach (var parent in parents.Where(one => !_putOff.Contains(one.Group)))
        {
            if (_storage.CompactionOf(parent.Group, _pace) is not { } log)
            {
                continue;
            }

            var progress = ProgressOf(parent.Group, log);
            var started = Now();
            if (started < progress.ParentRunAt)
            {
                continue;
            }

            var run = new ParentCompactor(snapshot.Topics[parent.Topic], parent, log, EmptyMap)
            {
                Shards = _shards,
                Time = _time,
                Clean = _clean,
                ReadKeysAsync = ReadKeysAsync,
                IsWanted = () => IsStillWanted(parent)
                    && _metadata().ByGroup.TryGetValue(parent.Group, out var current) && IsReplacedByChildren(current),
            };
            await TryRewriteAsync(parent, async () =>
            {
                var before = log.SealedBytes(0).All;
                var removed = await run.RunAsync(progress.Latest.CleanTo, cancellationToken);
                progress.NoteParentRun(removed, run.HasMore ? TimeSpan.Zero : Now() - started, Now(), parent.Config);
                if (removed > 0)
                {
                    Counters.RunEnded(removed, 0, before, log.SealedBytes(0).All);
                }
            });
        }
    }

    // Any other parent reports no progress on its descendants' keys, so their tombstones stay.
    private static bool IsReplacedByChildren(PartitionInfo partition) =>
        partition is { HasChildren: true, Config.CompactionScope: CompactionScope.Topic } && IsCompacted(partition);

    private OffsetMap EmptyMap()
    {
        _map ??= new OffsetMap(_options.MapBytesMax);
        _map.Clear();
        return _map;
    }

    /// <summary>Null if the partition cannot be compacted now; it is put off then.</summary>
    private async Task<PartitionCompactor?> PrepareAsync(
        PartitionInfo partition, long from, CompactionStep step, CancellationToken cancellationToken)
    {
        var group = partition.Group;
        var (stable, aborted, firstDead) = await _shards.AskAsync(group, shard =>
            shard.Find(group)?.Machine is Partition { Trimmer.Holds.IsEmpty: true } state
                ? (Math.Min(state.StableOffset, CompactionLags.Of(state, partition.Config, from).End),
                    state.Aborted,
                    ScheduledWork.FirstDeadOffset(state))
                : default).WaitAsync(cancellationToken);
        if (stable == 0 || (step == CompactionStep.Compact && stable <= from))
        {
            PutOff(partition, "An open transaction or a backup blocks it, or its replica is still starting.");
            return null;
        }

        // A dead letter is a copy of its record, so the run must end before that.
        if (firstDead < from || (firstDead == from && step == CompactionStep.Compact))
        {
            PutOff(partition, $"A share group has not stored the dead letter of offset {firstDead} yet.");
            return null;
        }

        stable = Math.Min(stable, firstDead);

        // The offset is taken first. Settings that hold after that held for all records below it, so a broker with
        // stale metadata never compacts what was written after compaction was turned off.
        if (!await TryCatchUpAsync().WaitAsync(cancellationToken))
        {
            PutOff(partition, "The topic's settings cannot be confirmed, because the metadata has no leader.");
            return null;
        }

        return new PartitionCompactor(_map ??= new OffsetMap(_options.MapBytesMax), stable, aborted)
        {
            IsWanted = () => IsStillWanted(partition),
        };
    }

    private bool IsStillWanted(PartitionInfo partition) =>
        _metadata().ByGroup.TryGetValue(partition.Group, out var current)
        && IsCompacted(current)
        && current.Dispute is null
        && current.Config.CompactionLagMinMs <= partition.Config.CompactionLagMinMs;
}
