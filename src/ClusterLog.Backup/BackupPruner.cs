using ClusterLog.Storage.Objects;

namespace ClusterLog.Backup;

/// <summary>
/// Deletes old backups, and the segments that no remaining one needs. It counts each cluster's backups separately, and
/// never uses a clock.
/// </summary>
internal sealed class BackupPruner(BackupRepository repository, Action<string> warn)
{
    private readonly HashSet<string> _needed = [];

    // The keys of remaining backups that cannot be decrypted. Any segment with such a key may be needed, but
    // a backup of release 0.2.0 has only shared ones.
    private readonly HashSet<(string? KeyId, bool IsShared)> _otherKeys = [];
    private readonly HashSet<string?> _warnedKeys = [];

    /// <param name="keep">Backups per cluster. 0 also removes incomplete ones, and needs a cluster id.</param>
    /// <param name="clusterId">A cluster's id, <see cref="StoredBackup.UnknownCluster"/>, or null for all.</param>
    public async Task<(string[] Deleted, long FreedBytes)> PruneAsync(
        int keep, string? clusterId, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(keep, clusterId is null ? 1 : 0);
        var all = (await repository.ListWithClustersAsync(cancellationToken)).ConvertAll(one =>
            clusterId is not null && one.IsOf(clusterId) ? one with { ClusterId = clusterId } : one);
        var selected = Select(all, keep, clusterId);
        var clusters = selected.Select(static one => one.ClusterId).ToHashSet();
        var files = await repository.Store.ListAsync(SegmentCatalog.Folder, cancellationToken)
            .ToHashSetAsync(null, cancellationToken);
        var expired = selected.Where(static one => one.ClusterId is not null).GroupBy(static one => one.ClusterId)
            .SelectMany(cluster => cluster.SkipLast(keep)).ToHashSet();
        await (keep > 0 ? RequireKeyAsync(selected, cancellationToken) : Task.CompletedTask);
        var hasShared = files.Any(static file => SegmentCatalog.SegmentOf(file.Key) is not null && IsShared(file));
        var remaining = all.FindAll(one => !expired.Contains(one));
        WarnAboutUnknown(remaining);

        // Newest first, so that the remedy for a damaged backup covers the older ones too.
        remaining.Reverse();
        foreach (var kept in remaining.Where(one => one.IsComplete && (hasShared || clusters.Contains(one.ClusterId))))
        {
            var isChecked = kept.ClusterId is not null && clusters.Contains(kept.ClusterId);
            try
            {
                await ProtectAsync(kept, isChecked ? files : null, cancellationToken);
            }
            catch (InvalidDataException error)
            {
                throw Damaged(kept, remaining, error);
            }
        }

        await BackupRun.CallEachAsync(expired, (one, token) => new(DeleteAsync(one, token)), cancellationToken);
        var mayDeleteShared = MayDeleteShared(remaining, files);
        var isSegment = files.Where(IsUnused)
            .Where(file => ClusterOf(file) is { } owner ? clusters.Contains(owner) : mayDeleteShared)
            .ToLookup(static file => file.Key.EndsWith(SegmentCatalog.Extension, StringComparison.Ordinal));

        // A backup announces itself before it lists receipts. So it is either seen here, or cannot reuse these segments.
        await DeleteAsync(isSegment[false], cancellationToken);
        var started = (await repository.ListWithClustersAsync(cancellationToken))
            .ExceptBy(all.Select(static one => one.Id), static one => one.Id).ToList();
        if (started.Exists(one => clusters.Contains(one.ClusterId)))
        {
            throw new InvalidDataException(
                "A backup started during pruning. Prune again after it finishes to free the space.");
        }

        var segments = isSegment[true].Where(file => started.Count == 0 || !IsShared(file)).ToList();
        await DeleteAsync(segments, cancellationToken);
        string[] deleted = [.. all.Where(expired.Contains).Select(static one => one.Id)];
        return (deleted, segments.Sum(static file => file.SizeBytes));
    }

    private static InvalidDataException Damaged(StoredBackup backup, List<StoredBackup> newestFirst, Exception error)
    {
        var newer = newestFirst.TakeWhile(one => one != backup).Count(one => one.ClusterId == backup.ClusterId);
        var remedy = newer == 0 ? "create a backup and prune with --keep 1" : $"prune with --keep {newer}";
        return new(
            $"Nothing was deleted, because backup {backup.Id} is corrupt: {error.Message} Pruning works again once "
            + $"that backup is too old to be kept. To delete it and all older ones now, {remedy} --cluster-id "
            + $"{backup.ClusterId}.",
            error);
    }

    // The segments of release 0.2.0 name no cluster, so a backup of any cluster may use them.
    private static bool IsShared(StoredObject file) => ClusterOf(file) is null;

    private static string? ClusterOf(StoredObject file) => SegmentCatalog.OwnerOf(file.Key).ClusterId;

    private bool IsUnused(StoredObject file) => SegmentCatalog.SegmentOf(file.Key) is { } key
        && !_needed.Contains(key)
        && !_otherKeys.Contains((SegmentCatalog.OwnerOf(key).KeyId, IsShared(file)));

    private void WarnAboutUnknown(List<StoredBackup> remaining)
    {
        var ids = remaining.Where(static one => one.IsOfUnknownCluster).Select(static one => one.Id).ToList();
        if (ids.Count > 0)
        {
            var key = ManifestFile.KeyIdOf(repository.Cipher) is { } id ? $" and the --key-file of key {id}" : "";
            warn($"These backups are kept, because they may be another cluster's: {string.Join(", ", ids)}. "
                + "Their cluster cannot be read: version 0.2.0 encrypted them with another key, or they are corrupt. "
                + "To delete them without their key, run clusterlog backup prune on this location with "
                + $"--cluster-id {StoredBackup.UnknownCluster} --keep 0{key}.");
        }
    }

    private bool MayDeleteShared(List<StoredBackup> remaining, HashSet<StoredObject> files)
    {
        var incomplete = remaining.Find(static one => !one.IsComplete);
        if (incomplete is not null && files.Where(IsUnused).Any(IsShared))
        {
            warn($"Unused segments of version 0.2.0 are kept, because backup {incomplete.Id} is running or was "
                + "interrupted. Prune again after the next complete backup.");
        }

        return incomplete is null;
    }

    // The backups of the clusters to prune. One that was lost during a backup must not block the others for good.
    private List<StoredBackup> Select(List<StoredBackup> all, int keep, string? clusterId)
    {
        var selected = all.FindAll(one => clusterId is null || one.ClusterId == clusterId);
        if (selected.Count == 0)
        {
            throw repository.NoBackup(clusterId);
        }

        var blocking = selected.FindAll(one => !one.IsComplete && keep > 0);
        foreach (var incomplete in blocking.DistinctBy(static one => one.ClusterId))
        {
            var problem = $"Backup {incomplete.Id} is running or was interrupted.";
            selected.RemoveAll(one => one.ClusterId == incomplete.ClusterId);
            if (incomplete.ClusterId is null || selected.Count == 0)
            {
                throw new InvalidDataException($"{problem} Prune after the next complete backup.");
            }

            warn($"{problem} The backups of its cluster {incomplete.ClusterId} are not pruned.");
        }

        return selected;
    }

    // A key that fits no backup is a mistake, and would leave every remaining backup unchecked.
    private async Task RequireKeyAsync(List<StoredBackup> selected, CancellationToken cancellationToken)
    {
        InvalidDataException? first = null;
        foreach (var backup in Enumerable.Reverse(selected))
        {
            try
            {
                var file = await repository.LoadAsync(backup.Id, backup.ManifestBytes!.Value, cancellationToken);
                file.ReadManifest(repository.Cipher);
                return;
            }
            catch (InvalidDataException error)
            {
                first ??= error;
            }
        }

        throw first!;
    }

    /// <param name="files">If given, the backup must be intact and have all of its segments among them.</param>
    private async Task ProtectAsync(
        StoredBackup backup, HashSet<StoredObject>? files, CancellationToken cancellationToken)
    {
        try
        {
            var file = await repository.LoadAsync(backup.Id, backup.ManifestBytes!.Value, cancellationToken);
            var summary = file.ReadSummary();
            if (summary.KeyId is var keyId && keyId != ManifestFile.KeyIdOf(repository.Cipher))
            {
                _otherKeys.Add((keyId, IsShared: summary.ClusterId is null));
                _otherKeys.Add((keyId, IsShared: true));
                if (backup.ClusterId is not null && _warnedKeys.Add(keyId))
                {
                    var key = keyId is null ? "no key" : $"key {keyId}";
                    warn($"Backup {backup.Id} has {key}, so it is not checked and all segments with {key} are kept.");
                }

                return;
            }

            foreach (var segment in file.ReadManifest(repository.Cipher).Segments())
            {
                _needed.Add(files?.Contains(new(segment.Key, segment.SizeBytes)) != false
                    ? segment.Key
                    : throw new InvalidDataException($"{segment.Key} is missing or truncated."));
            }
        }
        catch (Exception error) when (files is null && error is InvalidDataException or FileNotFoundException)
        {
            warn($"Backup {backup.Id} cannot be restored and is ignored. {error.Message}");
        }
    }

    private Task DeleteAsync(StoredBackup backup, CancellationToken cancellationToken) => backup.IsComplete
        ? repository.DeleteAsync(backup.Id, cancellationToken)
        : repository.AbandonAsync(backup.Id, cancellationToken);

    private Task DeleteAsync(IEnumerable<StoredObject> files, CancellationToken cancellationToken) =>
        BackupRun.CallEachAsync(files, (file, token) => new(repository.Store.DeleteAsync(file.Key, token)), cancellationToken);
}
