using ClusterLog.Broker.Controllers.Compaction;
using ClusterLog.Broker.Controllers.Compaction.Horizons;
using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Simulation.Disk;
using ClusterLog.Simulation.Worlds;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Simulation.Brokers;

/// <content>Compaction, and the horizons behind which tombstones go: in rounds at drawn times, instead of by loops.</content>
internal sealed partial class BrokerLife
{
    private readonly CleanTable _clean = new();
    private readonly HorizonTable _horizons = new();
    private HolderRecord? _holder;

    private CompactedKeys CompactedKeys =>
        field ??= new(this, Metadata, _clean, Services.Shared.ColdFetches, Services.Shared.LeaderPaths);

    private Compactor NewCompactor(SimulatedLoggers loggers) => new(
        _world.Settings.Compaction,
        _broker.Id,
        () => Metadata.Snapshot,
        Directories,
        this,
        _clean,
        _horizons,
        Clock,
        loggers.CreateLogger<Compactor>())
    {
        ReadKeysAsync = CompactedKeys.AskAsync,
    };

    private HorizonKeeper NewHorizonKeeper(SimulatedLoggers loggers) => new(
        _world.Settings.Compaction.Interval,
        _broker.Id,
        () => Metadata.Snapshot,
        this,
        Mesh,
        _clean,
        Clock,
        loggers.CreateLogger<HorizonKeeper>());

    private HolderRecord HolderOf(RemoteStore store) => _holder ??= new(
        store,
        _broker.Id,
        "here",
        _world.Tiered!.Generations.GetValueOrDefault(Directories.DirectoryId),
        next => _world.Tiered!.Generations[Directories.DirectoryId] = next);

    private Rounds[] NewTiering(RemoteStore store, UploadQuorum quorum, MasterKeySurvey survey)
    {
        var metadata = () => Metadata.Snapshot;
        var guard = new StoreGuard(store, _broker.Id, this, metadata);
        var options = new TieredStorageOptions { MergeFrom = 10, RewriteBytesPerSecond = 16 << 10 };
        var keys = new KeyRotation(survey, options, metadata, Time) { Generate = _world.Tiered!.Keys.Generate };
        var uploader = new SegmentUploader(store, guard, quorum, keys, options, this, metadata, new(), ReadColdAsync);
        var ownership = new StoreOwnership(store, guard, HolderOf(store), quorum, metadata);
        var collector = new OrphanCollector(store, guard, ownership, this, metadata);
        return
        [
            new(this, BrokerStream.Compaction, uploader.RunOnceAsync),
            new(this, BrokerStream.Horizons, collector.RunOnceAsync),
            new(this, BrokerStream.Horizons, OwnAsync),
        ];

        // If most disks are replaced before they have written their records, the operator follows the warning.
        async Task OwnAsync(CancellationToken cancellationToken)
        {
            await ownership.RunOnceAsync(cancellationToken);
            var warning = store.Counters.LastFailures().FirstOrDefault(one => one.Operation == TieringOperation.Own);
            if (warning is null || _world.Tiered!.Generations.ContainsKey(Directories.DirectoryId))
            {
                return;
            }

            try
            {
                await store.WriteTextAsync(warning.Message.Split(' ')[^1], string.Empty, cancellationToken);
            }
            catch (IOException)
            {
                // The next round tries again.
            }
        }
    }

    /// <summary>Something that a broker does again and again in the background, as long as it goes on.</summary>
    private sealed class Rounds(BrokerLife life, BrokerStream stream, Func<CancellationToken, Task> round) : IScheduled
    {
        private readonly SimulatedRandom _random = life._broker.RandomFor(stream, life._broker.Starts);
        private bool _isRunning;

        public void Start()
        {
            var interval = (long)life._world.Settings.Compaction.Interval.TotalMicroseconds;
            life._world.After(_random.Between(1, 2 * interval), this);
        }

        public void Run()
        {
            if (life.IsDead || life.IsPutOff(this, needsDisk: true))
            {
                return;
            }

            if (!_isRunning)
            {
                RunAsync();
            }

            Start();
        }

        private async void RunAsync()
        {
            _isRunning = true;
            Exception? failure = null;
            try
            {
                await round(CancellationToken.None);
            }
            catch (Exception error) when (error is not ViolationException)
            {
                failure = error;
            }

            // One that has failed is begun no more, as in the product.
            _isRunning = failure is not null;
            if (failure is not null && !life.IsDead)
            {
                life.Run(() => End(failure));
            }
        }

        // A failed disk ends compaction, and what else that ends is for storage to say.
        private void End(Exception failure)
        {
            if (failure is SimulatedCrashException || !life._broker.Disk.HasFailed)
            {
                throw failure;
            }
        }
    }
}
