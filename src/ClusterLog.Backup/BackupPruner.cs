using ClusterLog.Storage.Objects;

namespace ClusterLog.Backup;

/// <summary>Deletes old backups, and the segments that no remaining one needs.</summary>
internal sealed class BackupPruner(BackupRepository repository)
{
    public async Task<(string[] Deleted, long FreedBytes)> PruneAsync(int keep, CancellationToken cancellationToken)
    {
        var all = await repository.ListAsync(cancellationToken);
        if (all.Find(static one => one.ManifestBytes is null).Id is { } incomplete)
        {
            throw new InvalidDataException($"Backup {incomplete} is running or was interrupted. Prune after the next complete backup.");
        }

        var files = await repository.Store.ListAsync(SegmentCatalog.Folder, cancellationToken).ToHashSetAsync(null, cancellationToken);
        HashSet<string> needed = all.Count > 0 ? [] : throw new InvalidDataException($"There is no backup in {repository.Store}.");
        foreach (var (id, bytes) in all.TakeLast(keep))
        {
            foreach (var segment in (await repository.LoadAsync(id, bytes!.Value, cancellationToken)).ReadManifest(repository.Cipher).Segments())
            {
                needed.Add(files.Contains(new(segment.Key, segment.SizeBytes))
                    ? segment.Key
                    : throw new InvalidDataException($"Nothing is deleted, because backup {id} is incomplete: {segment.Key} is missing or truncated."));
            }
        }

        string[] deleted = [.. all.SkipLast(keep).Select(static one => one.Id)];
        await BackupRun.CallEachAsync(deleted, (id, token) => new(repository.DeleteAsync(id, token)), cancellationToken);
        var isSegment = files.Where(file => SegmentCatalog.SegmentOf(file.Key) is { } key && !needed.Contains(key))
            .ToLookup(static file => file.Key.EndsWith(SegmentCatalog.Extension, StringComparison.Ordinal));

        // A backup announces itself before it lists receipts. So it is either seen here, or cannot reuse these segments.
        await DeleteAsync(isSegment[false], cancellationToken);
        if ((await repository.ListAsync(cancellationToken)).Except(all).Any())
        {
            throw new InvalidDataException("A backup has started meanwhile. Prune again after it to free the space.");
        }

        await DeleteAsync(isSegment[true], cancellationToken);
        return (deleted, isSegment[true].Sum(static file => file.SizeBytes));
    }

    private Task DeleteAsync(IEnumerable<StoredObject> files, CancellationToken cancellationToken) =>
        BackupRun.CallEachAsync(files, (file, token) => new(repository.Store.DeleteAsync(file.Key, token)), cancellationToken);
}
