using ClusterLog.Broker.Controllers.Compaction.Horizons;
using ClusterLog.Broker.Controllers.Metering;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Clocks;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Foundation.Threads;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Quotas;
using ClusterLog.Raft;
using ClusterLog.Storage;
using ClusterLog.Storage.Compaction;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Compaction;

/// <summary>
/// Compacts this broker's replicas in the background, one partition at a time, those first of which the largest part was
/// never compacted. Each broker does so for itself; how far it has come is asked for by the partitions' leaders, who find
/// out what may go for good (<see cref="HorizonKeeper"/>).
/// </summary>
internal sealed partial class Compactor : IAsyncDisposable
{
    /// <summary>How often it checks whether a round is due.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>While a tenant is nearly full, a round is followed by a pause this many times as long.</summary>
    private const int EarlyPauseFactor = 10;

    private readonly CompactionOptions _options;
    private readonly int _broker;
    private readonly Func<MetadataSnapshot> _metadata;
    private readonly StorageSet _storage;
    private readonly IShards _shards;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Pace _pace;
    private readonly CleanTable _clean;
    private readonly HorizonTable _horizons;
    private readonly Dictionary<GroupId, PartitionProgress> _progress = [];
    private readonly HashSet<GroupId> _putOff = [];
    private readonly Rounds _rounds;
    private OffsetMap? _map;
    private (TimeSpan EndedAt, TimeSpan Duration) _lastRound;

    /// <param name="metadata">Gives the newest metadata.</param>
    /// <param name="clean">Is told how far it has come.</param>
    /// <param name="horizons">Says which marks of deleted keys may go.</param>
    public Compactor(
        CompactionOptions options,
        int broker,
        Func<MetadataSnapshot> metadata,
        StorageSet storage,
        IShards shards,
        CleanTable clean,
        HorizonTable horizons,
        TimeProvider time,
        ILogger logger)
    {
        (_options, _broker, _metadata, _storage) = (options, broker, metadata, storage);
        (_shards, _clean, _horizons, _time, _logger) = (shards, clean, horizons, time, logger);
        _pace = new Pace(options.BytesPerSecond, time);

        // Whatever ends it, the logs are whole: partitions only grow until the broker is started again.
        var pause = options.Interval < CheckInterval ? options.Interval : CheckInterval;
        _rounds = new Rounds(pause, time, RunIfDueAsync, _logger.CompactionEnded);
        _lastRound = (Now(), TimeSpan.Zero);
    }

    /// <summary>What it has done so far.</summary>
    public CompactionCounters Counters { get; } = new();

    /// <summary>Tells which tenants need their space back soon; null if none does.</summary>
    public TenantBytesTable? Tenants { get; init; }

    public void Start() => _rounds.Start();

    /// <summary>One round: compacts whatever is worth it, and tries what was put off in earlier ones again.</summary>
    internal async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        _putOff.Clear();
        while (await CompactOneAsync(cancellationToken))
        {
        }

        // Its memory is needed again only after a while.
        _map = null;
        await ThinAllAsync(cancellationToken);
    }

    /// <summary>Compacts the partition that is worth it most. False when none is.</summary>
    internal async Task<bool> CompactOneAsync(CancellationToken cancellationToken)
    {
        if (Choose() is not { } choice)
        {
            return false;
        }

        var (chosen, log, step) = choice;
        await TryRewriteAsync(chosen, () => CompactAsync(chosen, log, step, cancellationToken));
        return true;
    }

    public ValueTask DisposeAsync() => _rounds.DisposeAsync();

    private async Task RunIfDueAsync(CancellationToken cancellationToken)
    {
        var startedAt = Now();
        var paused = startedAt - _lastRound.EndedAt;
        if (_options.Interval <= CheckInterval || paused >= _options.Interval
            || (paused >= EarlyPauseFactor * _lastRound.Duration && Tenants is { IsAnyNearlyFull: true }))
        {
            await RunOnceAsync(cancellationToken);
            _lastRound = (Now(), Now() - startedAt);
        }
    }

    private TenantAccount? TenantOf(PartitionInfo partition) => Tenants?.FindLimited(_metadata(), partition);

    private async Task TryRewriteAsync(PartitionInfo chosen, Func<Task> rewrite)
    {
        try
        {
            await rewrite();
        }
        catch (CorruptLogException damage)
        {
            _shards.Post(chosen.Group, new DamageWork(chosen.Group, damage));
            PutOff(chosen, damage.Message);
        }
        catch (DiskFullException full)
        {
            PutOff(chosen, full.Message);
        }
        catch (SegmentReplacedException)
        {
            PutOff(chosen, "Its segments changed during compaction.");
        }
    }

    private (PartitionInfo Partition, LogCompaction Log, CompactionStep Step)? Choose()
    {
        var held = _metadata().ByGroup.Values.Where(IsCompacted).ToList();
        Forget(_progress.Keys.Except(held.Select(partition => partition.Group)).ToArray());
        ((PartitionInfo, LogCompaction, CompactionStep)? Chosen, long Dirty) best = (null, -1);
        var (now, unixNow) = (Now(), ClusterClock.Of(_time).ConfirmedMs);
        var wait = TimeSpan.Zero;
        foreach (var partition in held.Where(partition => !_putOff.Contains(partition.Group)))
        {
            if (_storage.CompactionOf(partition.Group, _pace) is not { } log)
            {
                continue;
            }

            var progress = ProgressOf(partition.Group, log);
            var horizon = _horizons.Of(partition.Group);
            var dirt = LogDirt.Of(log, progress.Latest.To, TenantOf(partition) is { IsFull: true });
            var step = progress.Next(dirt, horizon.At(unixNow, partition.Config.TombstoneGraceMs), now, _options);
            if (step == CompactionStep.EndSegment)
            {
                // It is sealed by the next look.
                log.EndGrowing();
            }
            else if (step != CompactionStep.None && dirt.Dirty > best.Dirty)
            {
                best = ((partition, log, step), dirt.Dirty);
            }

            var waited = progress.WaitOfTombstones(horizon.Pending, now);
            wait = waited > wait ? waited : wait;
        }

        Counters.TombstoneWait = wait;
        return best.Chosen;
    }

    private void Forget(GroupId[] gone)
    {
        foreach (var group in gone)
        {
            _progress.Remove(group);
            _clean.Remove(group);
            _horizons.Remove(group);
        }
    }

    private PartitionProgress ProgressOf(GroupId group, LogCompaction log) =>
        _progress.TryGetValue(group, out var known) && known.Life == log.Life
            ? known
            : _progress[group] = new PartitionProgress(log.Life);

    private TimeSpan Now() => TimeSpan.FromMilliseconds(_time.GetMilliseconds());

    private bool IsCompacted(PartitionInfo partition) => partition.Config.Cleanup.HasFlag(CleanupPolicy.Compact) && MayRewrite(partition);

    // What is committed in the memory of a majority can be lost: a record that went in its favour would be lost with it.
    private bool MayRewrite(PartitionInfo partition) =>
        partition.Config.Durability == Durability.Disk
        && !partition.IsDurabilityPending
        && !partition.RunningOn(_broker).IsNone;

    private async Task CompactAsync(
        PartitionInfo partition, LogCompaction log, CompactionStep step, CancellationToken cancellationToken)
    {
        var (started, group) = (_time.GetTimestamp(), partition.Group);
        var progress = ProgressOf(group, log);
        var earlier = progress.Latest;
        var before = log.SealedBytes(0).All;
        var horizon = _horizons.Of(group).At(ClusterClock.Of(_time).ConfirmedMs, partition.Config.TombstoneGraceMs);
        var (stable, aborted) = await _shards.AskAsync(group, shard =>
            shard.Find(group)?.Machine is Partition { Trimmer.Holds.IsEmpty: true } state ? (state.StableOffset, state.Aborted) : default).WaitAsync(cancellationToken);
        if (stable == 0 || (step == CompactionStep.Compact && stable <= earlier.To))
        {
            PutOff(partition, "An open transaction or a backup blocks it, or its replica is still starting.");
            return;
        }

        var compactor = new PartitionCompactor(_map ??= new OffsetMap(_options.MapBytesMax), stable, aborted);
        var outcome = step == CompactionStep.Compact
            ? await compactor.RunAsync(log, earlier.To, horizon, cancellationToken)
            : await compactor.DropTombstonesAsync(log, earlier, horizon, cancellationToken);
        var isCut = !ReferenceEquals(progress.Life, log.Life) || (step == CompactionStep.Compact
            ? outcome.To <= earlier.To
            : outcome.Remaining.First < Math.Min(horizon, earlier.To));
        if (isCut)
        {
            PutOff(partition, "Its segments changed during compaction.");
            return;
        }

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

    private void PutOff(PartitionInfo partition, string reason)
    {
        _putOff.Add(partition.Group);
        _logger.CompactionPutOff(partition, reason, _options.Interval);
    }
}
