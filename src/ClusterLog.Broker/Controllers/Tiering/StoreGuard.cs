using System.Collections.Concurrent;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Tiering;

/// <summary>
/// Verifies that this broker's location is the cluster's store, and not a bare mount point, another bucket or the
/// store of a successor. The evidence is the objects that the manifests list, and these in the cluster's folder:
/// <code>
/// brokers/ID-DIRECTORY  written by each broker; holds the time at which its process started
/// owner                 written after a recovery; holds the id of the recovered cluster
/// shared                written when two processes use one marker; stops deletions until it is removed
/// adopted               written by an operator; accepts a store that has lost its objects
/// holders/ID            written by each broker of the cluster that may delete objects; see HolderRecord
/// claim-ID-START        written by an operator; makes that process's cluster the one; see StoreOwnership
/// </code>
/// </summary>
internal sealed class StoreGuard(RemoteStore store, int brokerId, IShards shards, Func<MetadataSnapshot> metadata)
{
    private const long CheckMilliseconds = 10_000;
    private const int SamplesMax = 16;

    private readonly ConcurrentDictionary<string, bool> _seen = new();
    private string? _announced;
    private long _checkAt;
    private bool _hasFailed;
    private volatile bool _isValid;

    /// <summary>Identifies this process. In Unix milliseconds.</summary>
    public long StartedAt { get; } = store.Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Whether the latest check passed.</summary>
    public bool IsValid => _isValid;

    /// <summary>Whether an earlier process of this broker wrote its marker to this location.</summary>
    public bool WasUsed { get; init; }

    /// <summary>Records what <see cref="WasUsed"/> tells the next process. If it throws, the check fails.</summary>
    public Action RecordUse { get; init; } = static () => { };

    /// <summary>Why a recovered cluster may be a copy, and must not take the store over; null if it may.</summary>
    public Func<CancellationToken, Task<string?>> FindDoubtAsync { get; set; } =
        static _ => Task.FromResult<string?>(null);

    public string Shared => store.Folder + "shared";

    private string Owner => store.Folder + "owner";

    private string Adopted => store.Folder + "adopted";

    /// <summary>Checks the store if that is due, and writes this broker's marker. One call at a time.</summary>
    public async Task<bool> TryCheckAsync(CancellationToken cancellationToken)
    {
        var isDue = store.Time.GetMilliseconds() >= _checkAt
            && metadata().Topics.Values.Any(static topic => topic.Config.RemoteStorage);
        if (_isValid && _announced == MarkerOf(brokerId) && !isDue)
        {
            return true;
        }

        try
        {
            var hasObjects = await RequireObjectsAsync(cancellationToken);
            var isOwned = await IsOwnedAsync(cancellationToken);
            if (!isOwned && await FindDoubtAsync(cancellationToken) is { } doubt)
            {
                throw new IOException($"nothing is uploaded and {doubt}");
            }

            await AnnounceAsync(hasObjects, cancellationToken);
            if (!isOwned)
            {
                await store.WriteTextAsync(Owner, TextOf(metadata().ClusterId), cancellationToken);
            }

            if (_hasFailed)
            {
                store.Logger.StoreAvailable();
            }

            (_isValid, _hasFailed, _checkAt) = (true, false, store.Time.GetMilliseconds() + CheckMilliseconds);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            (_isValid, _hasFailed) = (false, true);
            store.Report(TieringOperation.Verify, store.Objects, error.Message);
        }

        return _isValid;
    }

    /// <summary>Reads the evidence again, because a mount can disappear at any time. Writes nothing.</summary>
    /// <exception cref="IOException">The location is not the cluster's store.</exception>
    public async Task RequireAsync(CancellationToken cancellationToken)
    {
        try
        {
            _ = await store.ReadTextAsync(MarkerOf(brokerId), cancellationToken)
                ?? throw NotTheStore(MarkerOf(brokerId));
            await RequireObjectsAsync(cancellationToken);
            if (!await IsOwnedAsync(cancellationToken))
            {
                throw NotTheStore(Owner);
            }
        }
        catch (IOException)
        {
            _isValid = false;
            throw;
        }
    }

    /// <exception cref="IOException">The marker of a replica's broker is not in the store.</exception>
    public async Task RequireReplicasAsync(PartitionInfo partition, CancellationToken cancellationToken)
    {
        foreach (var broker in partition.Replicas.Select(static replica => replica.Value))
        {
            if (MarkerOf(broker) is var key && !_seen.ContainsKey(key))
            {
                await RequireMarkerAsync(broker, cancellationToken);
                _seen[key] = true;
            }
        }
    }

    /// <summary>Reads again the markers of the replicas that <see cref="UploadQuorum"/> cannot ask.</summary>
    /// <exception cref="IOException">One is not in the store, and cannot be put back.</exception>
    public async Task RequireOlderReplicasAsync(PartitionInfo partition, CancellationToken cancellationToken)
    {
        foreach (var replica in partition.Replicas.Where(one => UploadQuorum.IsOlder(metadata(), one.Value)))
        {
            await RequireMarkerAsync(replica.Value, cancellationToken);
        }
    }

    private async Task RequireMarkerAsync(int broker, CancellationToken cancellationToken)
    {
        var key = MarkerOf(broker);
        if (await store.ReadTextAsync(key, cancellationToken) is not null)
        {
            return;
        }

        // An older broker writes its marker only at its start. The objects show that this is no bare mount point.
        if (_seen.ContainsKey(key) && await RequireObjectsAsync(cancellationToken))
        {
            await store.WriteTextAsync(key, string.Empty, cancellationToken);
            return;
        }

        var problem = UploadQuorum.IsOlder(metadata(), broker)
            ? $"{key} is missing; if the store has lost it, restart or upgrade broker {broker}, whose release writes "
                + "it only at startup"
            : $"broker {broker} has not written {key}";
        throw new IOException($"{problem}; TieredStorage.Location must be one store shared by all brokers");
    }

    /// <summary>True if the store has a listed object or is adopted; false if this broker knows of no object.</summary>
    private async Task<bool> RequireObjectsAsync(CancellationToken cancellationToken)
    {
        var samples = await SampleAsync();
        foreach (var key in samples.Append(Adopted))
        {
            if (await store.ReadTextAsync(key, cancellationToken) is not null)
            {
                return true;
            }
        }

        return samples is [var first, ..] ? throw NotTheStore(first) : false;
    }

    /// <summary>The keys of the newest and the oldest object of some local replicas.</summary>
    private async Task<List<string>> SampleAsync()
    {
        List<string> keys = [];
        var groups = metadata().ByGroup.Values
            .Where(partition => partition.Config.RemoteStorage && !partition.RunningOn(brokerId).IsNone)
            .Select(static partition => partition.Group);
        foreach (var group in groups.Order().TakeWhile(_ => keys.Count < SamplesMax))
        {
            var manifest = await shards.AskAsync(group, shard => (shard.Find(group)?.Machine as Partition)?.Remote);
            if (manifest is { Segments: { IsEmpty: false } segments })
            {
                keys.AddRange([store.KeyOf(group, segments[^1].Id), store.KeyOf(group, segments[0].Id)]);
            }
        }

        return keys;
    }

    /// <summary>False if this cluster was recovered and has yet to take the store over.</summary>
    private async Task<bool> IsOwnedAsync(CancellationToken cancellationToken)
    {
        var (cluster, owner) = (metadata(), await store.ReadTextAsync(Owner, cancellationToken));
        if (owner is null || cluster.Recoveries.Exists(recovery => TextOf(recovery.FormerClusterId) == owner))
        {
            return cluster.Recoveries.IsEmpty;
        }

        return owner == TextOf(cluster.ClusterId) ? true : throw new IOException(
            $"{Owner} names a recovered cluster other than this one, {cluster.ClusterId:x16}; "
            + "delete that object only if the other cluster is gone for good");
    }

    private async Task AnnounceAsync(bool hasObjects, CancellationToken cancellationToken)
    {
        var key = MarkerOf(brokerId);
        var found = await store.ReadTextAsync(key, cancellationToken);
        var isNew = _announced is null && !WasUsed;
        if (found is null && !isNew && !hasObjects && !await HasAnyMarkerAsync(key, cancellationToken))
        {
            throw NotTheStore(key);
        }

        // An earlier time is no conflict: this broker may have started before the store was mounted.
        if (_announced == key && string.CompareOrdinal(found, TextOf(StartedAt)) > 0)
        {
            await store.WriteTextAsync(Shared, key, cancellationToken);
            store.Report(TieringOperation.Verify, store.Objects, $"a copy of this broker has overwritten {key}");
        }

        if (found != TextOf(StartedAt))
        {
            await store.WriteTextAsync(key, TextOf(StartedAt), cancellationToken);
        }

        if (isNew)
        {
            RecordUse();
        }

        _announced = key;
    }

    private async Task<bool> HasAnyMarkerAsync(string own, CancellationToken cancellationToken)
    {
        // The key changes when the broker registers a new data directory.
        foreach (var key in metadata().Brokers.Keys.Select(MarkerOf).Append(_announced ?? own).Except([own]))
        {
            if (await store.ReadTextAsync(key, cancellationToken) is not null)
            {
                return true;
            }
        }

        return false;
    }

    private IOException NotTheStore(string key) => new(
        $"{key} is missing, so this is not the cluster's store; check the mount and TieredStorage.Location. "
        + "A copy of this cluster may also have claimed the store and deleted it. "
        + $"If the objects are lost for good, create the empty object {Adopted}");

    private string MarkerOf(int broker) =>
        $"{store.Folder}brokers/{broker}-{metadata().Brokers.GetValueOrDefault(broker)?.DirectoryId:x16}";

    private static string TextOf(long id) => $"{id:x16}";
}
