using System.Globalization;
using System.Text;
using ClusterLog.Storage.Encryption;
using ClusterLog.Storage.Objects;

namespace ClusterLog.Backup;

/// <summary>
/// The backups in one location, which clusters may share. Each backup writes its cluster's id to
/// <c>backups/ID.started</c> first, and <c>backups/ID.manifest</c> last.
/// </summary>
internal sealed class BackupRepository(IObjectStore store, DataCipher? cipher) : IDisposable
{
    private const string Folder = "backups/";
    private const string IdFormat = "yyyyMMdd-HHmmss-fff";
    private const int ManifestBytesMax = 1 << 30;

    public IObjectStore Store => store;

    public DataCipher? Cipher => cipher;

    public static DateTimeOffset? TimeOf(string id) =>
        DateTimeOffset.TryParseExact(id, IdFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null;

    /// <summary>Oldest first. An incomplete backup has no manifest.</summary>
    public async Task<List<(string Id, long? ManifestBytes)>> ListAsync(CancellationToken cancellationToken) =>
    [
        .. (await store.ListAsync(Folder, cancellationToken).ToListAsync(cancellationToken))
            .GroupBy(static file => file.Key[Folder.Length..].Split('.')[0])
            .Where(static files => TimeOf(files.Key) is not null)
            .OrderBy(static files => files.Key, StringComparer.Ordinal)
            .Select(static files => (files.Key, files.Where(file => file.Key == ManifestKey(files.Key)).Max(static file => (long?)file.SizeBytes))),
    ];

    /// <summary>As <see cref="ListAsync"/>, and reads which cluster each backup belongs to.</summary>
    public async Task<List<StoredBackup>> ListWithClustersAsync(CancellationToken cancellationToken)
    {
        List<StoredBackup> all = [];
        foreach (var (id, bytes) in await ListAsync(cancellationToken))
        {
            var clusterId = await ReadClusterIdAsync(id, cancellationToken)
                ?? (bytes is null ? null : await FindClusterIdAsync(id, bytes.Value, cancellationToken));
            all.Add(new(id, bytes, clusterId));
        }

        return all;
    }

    /// <summary>Returns the id of a new backup. Ids ascend even if the clock does not.</summary>
    public async Task<string> BeginAsync(string clusterId, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var earliest = (await ListAsync(cancellationToken)).Select(static one => TimeOf(one.Id)!.Value.AddMilliseconds(1)).Append(now).Max();
        var id = earliest.UtcDateTime.ToString(IdFormat, CultureInfo.InvariantCulture);
        await PutAsync(MarkerKey(id), Encoding.ASCII.GetBytes(clusterId), cancellationToken);
        return id;
    }

    /// <summary>
    /// Fails if a backup's marker is gone. A prune may then have deleted its segments, or further writes would fill the
    /// disk below a mount point.
    /// </summary>
    public async Task RequireStartedAsync(string id, string clusterId, CancellationToken cancellationToken)
    {
        if (await ReadClusterIdAsync(id, cancellationToken) != clusterId)
        {
            throw new IOException($"Backup {id} is discarded, because {MarkerKey(id)} is no longer in {store}. "
                + "Either a later backup finished first, or the location was unmounted or deleted.");
        }
    }

    /// <summary>Completes a backup, which replaces the incomplete ones of its cluster before it.</summary>
    public async Task CommitAsync(
        BackupSummary summary, BackupManifest manifest, Action<string> warn, CancellationToken cancellationToken)
    {
        var missing = manifest.Segments().Select(static one => new StoredObject(one.Key, one.SizeBytes)).ToHashSet();
        await foreach (var file in store.ListAsync(SegmentCatalog.Folder, cancellationToken))
        {
            missing.Remove(file);
        }

        await RequireStartedAsync(summary.Id, summary.ClusterId!, cancellationToken);
        if (missing.Count > 0)
        {
            throw new IOException(
                $"Backup {summary.Id} is discarded, because {missing.First().Key} is no longer in {store}.");
        }

        await PutAsync(ManifestKey(summary.Id), ManifestFile.Encode(summary, manifest, cipher), cancellationToken);
        var earlier = (await ListAsync(cancellationToken)).Where(one => string.CompareOrdinal(one.Id, summary.Id) < 0);
        foreach (var (id, _) in earlier.Where(static one => one.ManifestBytes is null))
        {
            if (await ReadClusterIdAsync(id, cancellationToken) is not { } clusterId || clusterId == summary.ClusterId)
            {
                // The marker goes even if the uploads cannot, because it blocks pruning.
                await WarnIfDeniedAsync(
                    AbortPutsAsync(id, cancellationToken), $"Interrupted backup {id} may have left unfinished uploads");
                await WarnIfDeniedAsync(
                    store.DeleteAsync(MarkerKey(id), cancellationToken), $"Interrupted backup {id} blocks pruning");
            }
        }

        async Task WarnIfDeniedAsync(Task cleanup, string result)
        {
            try
            {
                await cleanup;
            }
            catch (StoreAccessDeniedException error)
            {
                warn($"{result}. {error.Message}");
            }
        }
    }

    /// <summary>Removes an incomplete backup, which fails if it is still running. Its segments stay reusable.</summary>
    public async Task AbandonAsync(string id, CancellationToken cancellationToken)
    {
        await AbortPutsAsync(id, cancellationToken);
        await store.DeleteAsync(MarkerKey(id), cancellationToken);
    }

    public async Task DeleteAsync(string id, CancellationToken cancellationToken)
    {
        await store.DeleteAsync(MarkerKey(id), cancellationToken);
        await store.DeleteAsync(ManifestKey(id), cancellationToken);
    }

    /// <summary>Loads a backup, by default the newest. It never falls back to an older one unasked.</summary>
    public Task<ManifestFile> FindAsync(string? id, CancellationToken cancellationToken) =>
        FindAsync(id, clusterId: null, cancellationToken);

    /// <summary>The same among the backups of one cluster, or of all if <paramref name="clusterId"/> is null.</summary>
    public async Task<ManifestFile> FindAsync(string? id, string? clusterId, CancellationToken cancellationToken)
    {
        var all = (await ListWithClustersAsync(cancellationToken))
            .FindAll(one => one.IsOf(clusterId));
        var found = all.FindLast(one => id is null || one.Id == id) ?? throw NoBackup(clusterId, id);
        if (found.ManifestBytes is { } bytes)
        {
            return await LoadAsync(found.Id, bytes, cancellationToken);
        }

        var complete = all.FindLast(
            one => one.IsComplete && (found.ClusterId is null || one.ClusterId == found.ClusterId));
        var hint = complete is null ? "" : $" The newest complete one is --id {complete.Id}.";
        throw new InvalidDataException($"Backup {found.Id} is incomplete: {ManifestKey(found.Id)} is missing.{hint}");
    }

    public InvalidDataException NoBackup(string? clusterId, string? id = null) => new(
        $"There is no backup{(id is null ? "" : $" '{id}'")}"
        + $"{(clusterId is null ? "" : $" of cluster {clusterId}")} in {store}.");

    public async Task<ManifestFile> LoadAsync(string id, long sizeBytes, CancellationToken cancellationToken)
    {
        var bytes = sizeBytes <= ManifestBytesMax ? new byte[sizeBytes] : throw new InvalidDataException($"{ManifestKey(id)} is corrupt: it exceeds 1 GiB.");
        if (bytes.Length > 0)
        {
            await store.ReadAsync(ManifestKey(id), 0, bytes, cancellationToken);
        }

        return new(ManifestKey(id), bytes);
    }

    public async Task<SegmentObjectReader> OpenAsync(BackupSegment segment, CancellationToken cancellationToken)
    {
        try
        {
            var reader = await SegmentObjectReader.OpenAsync(store, segment.Key, segment.SizeBytes, segment.Checksum, cipher, cancellationToken);
            return reader.IsEncrypted == cipher is not null ? reader : throw new InvalidDataException($"Object {segment.Key} is not encrypted like its manifest.");
        }
        catch (FileNotFoundException error)
        {
            throw new InvalidDataException($"The backup is incomplete: {segment.Key} is missing.", error);
        }
    }

    /// <summary>Reads and decrypts every segment, and checks that it has all of its offsets.</summary>
    public Task VerifyAsync(BackupManifest manifest, BackupRun run, CancellationToken cancellationToken)
    {
        run.Begin("Verifying", manifest.Segments().Sum(static segment => segment.End - segment.First));
        var segments = manifest.Partitions.SelectMany(
            static partition => partition.Segments, static (partition, segment) => (partition, segment));
        return run.ForEachAsync(segments, async (one, token) =>
        {
            try
            {
                await VerifyAsync(one.segment, run, token);
            }
            catch (InvalidDataException error)
            {
                throw new InvalidDataException(
                    $"{error.Message} It holds records of {one.partition.Topic}/{one.partition.Partition}. "
                    + "Use another backup, or take a new one with `clusterlog backup create --full`.",
                    error);
            }
        }, cancellationToken);
    }

    public Task PutAsync(string key, byte[] bytes, CancellationToken cancellationToken) =>
        store.PutAsync(key, AsyncEnumerable.Repeat<ReadOnlyMemory<byte>>(bytes, 1), cancellationToken);

    /// <summary>Reads a file that holds an id of 16 hexadecimal digits. Null if it is missing or holds none.</summary>
    public async Task<string?> ReadIdAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            var bytes = new byte[ClusterIdentity.IdLength];
            var text = Encoding.ASCII.GetString(bytes, 0, await store.ReadAsync(key, 0, bytes, cancellationToken));
            return ClusterIdentity.IsId(text) ? text : null;
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    public void Dispose() => store.Dispose();

    private async Task AbortPutsAsync(string id, CancellationToken cancellationToken)
    {
        var suffix = id + SegmentCatalog.Extension;
        await store.AbortPutsAsync(
            SegmentCatalog.Folder, key => key.EndsWith(suffix, StringComparison.Ordinal), cancellationToken);
        await store.AbortPutsAsync(Folder, key => key == ManifestKey(id), cancellationToken);
    }

    private Task<string?> ReadClusterIdAsync(string id, CancellationToken cancellationToken) =>
        ReadIdAsync(MarkerKey(id), cancellationToken);

    // The markers of release 0.2.0 are empty, and an interrupted prune leaves a manifest without one.
    private async Task<string?> FindClusterIdAsync(string id, long manifestBytes, CancellationToken cancellationToken)
    {
        try
        {
            var file = await LoadAsync(id, manifestBytes, cancellationToken);
            var summary = file.ReadSummary();
            return summary.ClusterId
                ?? ClusterIdentity.FindId(new(file.ReadManifest(summary.KeyId is null ? null : cipher).Metadata));
        }
        catch (Exception error) when (error is InvalidDataException or FileNotFoundException)
        {
            // It is corrupt or has another key. Whoever uses it gets that error.
            return null;
        }
    }

    private async Task VerifyAsync(BackupSegment segment, BackupRun run, CancellationToken cancellationToken)
    {
        var next = segment.First;
        var reader = await OpenAsync(segment, cancellationToken);
        await foreach (var entry in reader.ReadAllAsync(cancellationToken).TakeWhile(entry => entry.BaseOffset <= next))
        {
            run.Advance(entry.NextOffset - next, entry.Payload.Length);
            next = entry.NextOffset;
        }

        if (next != segment.End)
        {
            throw new InvalidDataException(
                $"Object {segment.Key} is corrupt: its records end at offset {next} instead of {segment.End}.");
        }
    }

    private static string MarkerKey(string id) => $"{Folder}{id}.started";

    private static string ManifestKey(string id) => $"{Folder}{id}.manifest";
}
