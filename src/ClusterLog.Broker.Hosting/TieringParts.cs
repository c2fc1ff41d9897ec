using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Storage.Directories;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting;

/// <summary>The parts of tiered storage. They exist only on a broker with an object store.</summary>
internal sealed class TieringParts : IAsyncDisposable
{
    private static readonly TimeSpan UploadPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan OutdatedPause = TimeSpan.FromSeconds(2);

    private readonly RemoteStore _store;
    private readonly Rounds[] _rounds;

    private TieringParts(BrokerParts parts, ILogger logger)
    {
        var options = parts.Options.TieredStorage;
        var metadata = () => parts.Metadata.Snapshot;

        // A recovery changes the cluster id, but the objects stay where they are.
        _store = new RemoteStore(options.Open(options), () => metadata() is var known && known.Recoveries is [var first, ..] ? first.FormerClusterId : known.ClusterId, parts.Metrics.Tiering, parts.Time, logger);
        Log = new RemoteLog(_store, options.CacheBytes);
        var disk = parts.Storage.Engines[0].Disk;
        var guard = new StoreGuard(_store, parts.Options.BrokerId, parts.Shards, metadata)
        {
            WasUsed = TieredStoreFile.Names(disk, options.Location),
            RecordUse = () => TieredStoreFile.Save(disk, options.Location),
        };
        var holder = new HolderRecord(
            _store,
            parts.Options.BrokerId,
            PlaceOf(parts.Options),
            HolderFile.Read(disk),
            generation => HolderFile.Save(disk, generation))
        {
            Volume = VolumeSerial.Of(parts.Options.DataDirectories[0]),
            MayWriteVolume = () => metadata().FeatureLevel >= FeatureLevel.SafeRepair,
        };
        Quorum = new UploadQuorum(_store, parts.Options.BrokerId, holder, parts.Mesh, metadata);
        var ownership = new StoreOwnership(_store, guard, holder, Quorum, metadata);
        parts.Health.AwaitsStore = ownership.DelaysReadiness;
        guard.FindDoubtAsync = ownership.FindDoubtAfterClaimAsync;
        Collector = new OrphanCollector(_store, guard, ownership, parts.Shards, metadata);
        var survey = MasterKeySurvey.Of(parts.Options.BrokerId, parts.Storage, parts.Mesh, parts.Metadata, parts.Time);
        var uploader = new SegmentUploader(
            _store,
            guard,
            Quorum,
            new KeyRotation(survey, options, metadata, parts.Time),
            options,
            parts.Shards,
            metadata,
            parts.Reads,
            (partition, read) => parts.Clients.ColdFetches.ReadAsync(partition, read));
        _rounds =
        [
            new(UploadPause, parts.Time, uploader.RunOnceAsync, Fail),
            new(UploadPause, parts.Time, ownership.RunOnceAsync, Fail),
            new(options.CollectInterval, parts.Time, Collector.RunOnceAsync, Fail),
        ];
        if (survey.Encrypts)
        {
            _rounds = [.. _rounds, new(OutdatedPause, parts.Time, Collector.RunIfOutdatedAsync, Fail)];
        }

        void Fail(Exception error) => parts.Failure.TrySetResult(error);
    }

    public RemoteLog Log { get; }

    public UploadQuorum Quorum { get; }

    public OrphanCollector Collector { get; }

    public static TieringParts? Create(BrokerParts parts, ILogger logger) => parts.Options.TieredStorage.Location.Length > 0 ? new(parts, logger) : null;

    /// <summary>
    /// Where a broker runs, for its <see cref="HolderRecord"/>. A hash of it is stored, so the text must not change.
    /// It omits the machine's name and the ports, which a container or a test cluster may get anew at each start.
    /// </summary>
    public static string PlaceOf(BrokerOptions options)
    {
        var listed = options.ListedPeerAddress;
        var advertised = options.PeerAdvertised ?? listed;
        var directory = Path.TrimEndingDirectorySeparator(Path.GetFullPath(options.DataDirectories[0]));

        // The data directory itself may be a mount point that many machines have from one image.
        var identity = FolderIdentity.Of(Path.Combine(directory, StorageLayout.WalFolder));
        return $"{listed.Host} {advertised.Host} {directory} {identity}";
    }

    public void Start() => Array.ForEach(_rounds, static rounds => rounds.Start());

    public async ValueTask DisposeAsync()
    {
        foreach (var rounds in _rounds)
        {
            await rounds.DisposeAsync();
        }

        await Log.DisposeAsync();
        _store.Objects.Dispose();
    }
}
