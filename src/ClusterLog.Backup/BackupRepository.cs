using System.Globalization;
using ClusterLog.Storage.Encryption;
using ClusterLog.Storage.Objects;

namespace ClusterLog.Backup;

/// <summary>The backups in one location. Each writes <c>backups/ID.started</c> first and <c>backups/ID.manifest</c> last.</summary>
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

    /// <summary>Returns the id of a new backup. Ids ascend even if the clock does not.</summary>
    public async Task<string> BeginAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        var earliest = (await ListAsync(cancellationToken)).Select(static one => TimeOf(one.Id)!.Value.AddMilliseconds(1)).Append(now).Max();
        var id = earliest.UtcDateTime.ToString(IdFormat, CultureInfo.InvariantCulture);
        await PutAsync($"{Folder}{id}.started", [], cancellationToken);
        return id;
    }

    /// <summary>Completes a backup, which replaces the incomplete ones before it.</summary>
    public async Task CommitAsync(BackupSummary summary, BackupManifest manifest, CancellationToken cancellationToken)
    {
        // Without its marker, a prune may have deleted its segments.
        if (!(await ListAsync(cancellationToken)).Exists(one => one.Id == summary.Id))
        {
            throw new IOException($"Backup {summary.Id} is discarded, because a later one to the same location finished first.");
        }

        await PutAsync(ManifestKey(summary.Id), ManifestFile.Encode(summary, manifest, cipher), cancellationToken);
        foreach (var (id, _) in (await ListAsync(cancellationToken)).TakeWhile(one => one.Id != summary.Id).Where(static one => one.ManifestBytes is null))
        {
            await store.AbortPutsAsync(SegmentCatalog.Folder, key => key.EndsWith(id + SegmentCatalog.Extension, StringComparison.Ordinal), cancellationToken);
            await store.DeleteAsync($"{Folder}{id}.started", cancellationToken);
        }
    }

    public async Task DeleteAsync(string id, CancellationToken cancellationToken)
    {
        await store.DeleteAsync($"{Folder}{id}.started", cancellationToken);
        await store.DeleteAsync(ManifestKey(id), cancellationToken);
    }

    /// <summary>Loads a backup, by default the newest. It never falls back to an older one unasked.</summary>
    public async Task<ManifestFile> FindAsync(string? id, CancellationToken cancellationToken)
    {
        var all = await ListAsync(cancellationToken);
        var complete = all.FindLast(static one => one.ManifestBytes is not null).Id;
        return all.FindLast(one => id is null || one.Id == id) switch
        {
            (null, _) => throw new InvalidDataException(id is null ? $"There is no backup in {store}." : $"There is no backup '{id}' in {store}."),
            (var found, { } bytes) => await LoadAsync(found, bytes, cancellationToken),
            var (found, _) => throw new InvalidDataException(
                $"Backup {found} is incomplete: {ManifestKey(found)} is missing.{(complete is null ? "" : $" The newest complete one is --id {complete}.")}"),
        };
    }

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
        return run.ForEachAsync(manifest.Segments(), async (segment, token) =>
        {
            var next = segment.First;
            await foreach (var entry in (await OpenAsync(segment, token)).ReadAllAsync(token).TakeWhile(entry => entry.BaseOffset <= next))
            {
                run.Advance(entry.NextOffset - next, entry.Payload.Length);
                next = entry.NextOffset;
            }

            if (next != segment.End)
            {
                throw new InvalidDataException($"Object {segment.Key} is corrupt: its records end at offset {next} instead of {segment.End}.");
            }
        }, cancellationToken);
    }

    public Task PutAsync(string key, byte[] bytes, CancellationToken cancellationToken) =>
        store.PutAsync(key, AsyncEnumerable.Repeat<ReadOnlyMemory<byte>>(bytes, 1), cancellationToken);

    public void Dispose() => store.Dispose();

    private static string ManifestKey(string id) => $"{Folder}{id}.manifest";
}
