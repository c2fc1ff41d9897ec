using ClusterLog.Broker.Controllers.Compaction.Horizons;
using ClusterLog.Broker.Controllers.Metering;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Quotas;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Clocks;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage;
using ClusterLog.Storage.Compaction;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Compaction;

/// <summary>
/// Compacts this broker's replicas in the background, one partition at a time: first the overdue ones, and then those
/// with the most uncompacted bytes. Each broker does so for itself. The partitions' leaders ask for its progress, and
/// find out what may go for good (<see cref="HorizonKeeper"/>).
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
    private readonly HashSet<GroupId> _compacted = [];
    private readonly Dictionary<GroupId, CompactionLags> _lags = [];
    private readonly ErasureSchedule _erasures = new();
    private readonly Rounds _rounds;
    private OffsetMap? _map;
    private bool _awaitsSealing;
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
        TryCatchUpAsync = () => ReplicaRead.TryCatchUpAsync(shards, GroupId.Metadata, time);

        // Whatever ends it, the logs are whole: partitions only grow until the broker is started again.
        var pause = options.Interval < CheckInterval ? options.Interval : CheckInterval;
        _rounds = new Rounds(pause, time, RunIfDueAsync, _logger.CompactionEnded);
        _lastRound = (Now(), TimeSpan.Zero);
    }

    /// <summary>What it has done so far.</summary>
    public CompactionCounters Counters { get; } = new();

    /// <summary>Tells which tenants need their space back soon; null if none does.</summary>
    public TenantBytesTable? Tenants { get; init; }

    /// <summary>Brings the metadata up to date, as <see cref="ReplicaRead.TryCatchUpAsync"/> does.</summary>
    public Func<Task<bool>> TryCatchUpAsync { get; init; }

    /// <summary>See <see cref="ParentCompactor.ReadKeysAsync"/>.</summary>
    public Func<KeyPageRequest, CancellationToken, Task<KeyPage>> ReadKeysAsync { get; init; } =
        static (_, _) => throw new InvalidOperationException("This compactor cannot reach other partitions.");

    public void Start() => _rounds.Start();

    /// <summary>One round: compacts whatever is worth it, and tries what was put off in earlier ones again.</summary>
    internal async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        _putOff.Clear();
        _compacted.Clear();
        _lags.Clear();
        while (await CompactOneAsync(cancellationToken))
        {
        }

        await CompactParentsAsync(cancellationToken);

        // Its memory is needed again only after a while.
        _map = null;
        if (_erasures.TryTake(Now()))
        {
            _storage.EraseWal();
        }

        await ThinAllAsync(cancellationToken);
    }

    /// <summary>Compacts the partition that is worth it most. False when none is.</summary>
    internal async Task<bool> CompactOneAsync(CancellationToken cancellationToken)
    {
        if (await ChooseAsync(cancellationToken) is not { } choice)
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
        var isFollowUp = _awaitsSealing;
        if (isFollowUp || _options.Interval <= CheckInterval || paused >= _options.Interval
            || (paused >= EarlyPauseFactor * _lastRound.Duration && Tenants is { IsAnyNearlyFull: true }))
        {
            await RunOnceAsync(cancellationToken);
            _lastRound = (Now(), Now() - startedAt);
            _awaitsSealing &= !isFollowUp;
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

    private async Task<(PartitionInfo Partition, LogCompaction Log, CompactionStep Step)?> ChooseAsync(
        CancellationToken cancellationToken)
    {
        // Progress and horizons stay valid while compaction is turned off.
        var held = _metadata().ByGroup.Values.Where(one => one.Config.MayHaveCompacted && MayRewrite(one)).ToList();
        Forget(_progress.Keys.Except(held.Select(partition => partition.Group)).ToArray());
        ((PartitionInfo, LogCompaction, CompactionStep)? Chosen, long Rank) best = (null, -1);
        var (now, unixNow) = (Now(), ClusterClock.Of(_time).ConfirmedMs);
        var wait = TimeSpan.Zero;
        foreach (var partition in held.Where(partition => IsCompacted(partition) && !_putOff.Contains(partition.Group)))
        {
            if (_storage.CompactionOf(partition.Group, _pace) is not { } log)
            {
                continue;
            }

            var progress = ProgressOf(partition.Group, log);
            if (partition.Config.CompactionLagMaxMs != TopicConfig.Unlimited && progress.TakeErasure())
            {
                _erasures.Add(partition.Config.CompactionLagMaxMs);
            }

            var horizon = _horizons.Of(partition.Group);
            var lags = await LagsOfAsync(partition, progress.Latest.To).WaitAsync(cancellationToken);
            var dirt = LogDirt.Of(log, progress.Latest.To, lags, TenantOf(partition) is { IsFull: true });

            // A topic's own settings hurry it once in a round, or the round might never end.
            var config = _compacted.Contains(partition.Group) ? TopicConfig.Default : partition.Config;
            var tombstonesEnd = horizon.At(unixNow, partition.Config.TombstoneGraceMs);
            var step = progress.Next(dirt, tombstonesEnd, now, _options, config);
            var rank = dirt.IsOverdue ? long.MaxValue : dirt.Dirty;
            if (step == CompactionStep.EndSegment)
            {
                // It is sealed by the next look.
                log.EndGrowing();
                _awaitsSealing |= dirt.IsOverdue || config.SegmentMs != TopicConfig.Unlimited;
            }
            else if (step != CompactionStep.None && rank > best.Rank)
            {
                best = ((partition, log, step), rank);
            }

            var waited = progress.WaitOfTombstones(horizon.Pending, now);
            wait = waited > wait ? waited : wait;
        }

        Counters.TombstoneWait = wait;
        return best.Chosen;
    }

    private async Task<CompactionLags> LagsOfAsync(PartitionInfo partition, long from)
    {
        var (group, config) = (partition.Group, partition.Config);
        if (!CompactionLags.AreSet(config))
        {
            return CompactionLags.None;
        }

        if (!_lags.TryGetValue(group, out var lags))
        {
            _lags[group] = lags = await _shards.AskAsync(group, shard =>
                shard.Find(group)?.Machine is Partition state ? CompactionLags.Of(state, config, from) : default);
        }

        return lags with { IsOverdue = lags.IsOverdue && !_compacted.Contains(group) };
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

    // A demoted topic may have tombstones that the other site lacks.
    private static bool IsCompacted(PartitionInfo partition) =>
        partition.Config.Cleanup.Has(CleanupPolicy.Compact) && !partition.Config.IsDemoted;

    // What is committed in the memory of a majority can be lost: a record that went in its favour would be lost with it.
    private bool MayRewrite(PartitionInfo partition) =>
        partition.Config.Durability == Durability.Disk
        && !partition.IsDurabilityPending
        && !partition.RunningOn(_broker).IsNone;

    private void PutOff(PartitionInfo partition, string reason)
    {
        _putOff.Add(partition.Group);
        _logger.CompactionPutOff(partition, reason, _options.Interval);
    }
}
