using System.Buffers;
using System.Collections.Concurrent;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Backup;

/// <summary>Creates a backup: takes a cut, copies each partition, and writes the manifest.</summary>
internal sealed class BackupWriter(ClusterAccess access, BackupRepository repository, BackupRun run)
{
    /// <param name="isFull">Reuses no segments.</param>
    public async Task<BackupSummary> CreateAsync(bool isFull, CancellationToken cancellationToken)
    {
        await using var cut = new ClusterCut(access);
        if ((await cut.ReadClusterAsync(cancellationToken)).IsEncrypted && repository.Cipher is null)
        {
            throw new ClusterLogException(ErrorCode.InvalidArgument, "The cluster encrypts its data, so its backup must be encrypted too. Pass --key-file.");
        }

        var id = await repository.BeginAsync(access.Time.GetUtcNow(), cancellationToken);
        var catalog = new SegmentCatalog(isFull ? [] : await repository.Store.ListAsync(SegmentCatalog.Folder, cancellationToken).ToHashSetAsync(null, cancellationToken));
        await cut.TakeAsync(cancellationToken);
        var copied = await CopyAsync([.. cut.Partitions.Where(static one => !one.IsDeleted)], catalog, id, cancellationToken);
        var topics = cut.Cluster.Topics.ToDictionary(static topic => topic.Name);
        foreach (var deleted in cut.Partitions.Where(one => one.IsDeleted && topics.Remove(one.Topic.Name)))
        {
            run.Warn($"Topic '{deleted.Topic.Name}' was deleted during the backup and is left out.");
        }

        var manifest = new BackupManifest(
            cut.Cluster.State.ToArray(),
            [.. copied.Where(one => topics.ContainsKey(one.Topic)).OrderBy(static one => one.Topic, StringComparer.Ordinal).ThenBy(static one => one.Partition)],
            [.. cut.GroupCoordinators.SelectMany(static one => one.Progress.Offsets).Where(one => topics.GetValueOrDefault(one.Topic)?.CreatedAt == one.TopicCreatedAt)]);
        var summary = new BackupSummary(
            ManifestFile.Format,
            id,
            ManifestFile.KeyIdOf(repository.Cipher),
            topics.Count,
            manifest.Partitions.Count,
            manifest.Segments().Sum(static segment => segment.SizeBytes),
            manifest.Segments().Where(segment => segment.Key.Contains(id, StringComparison.Ordinal)).Sum(static segment => segment.SizeBytes));
        await repository.CommitAsync(summary, manifest, cancellationToken);
        return summary;
    }

    private async Task<ConcurrentQueue<BackupPartition>> CopyAsync(List<SourcePartition> sources, SegmentCatalog catalog, string id, CancellationToken cancellationToken)
    {
        var copied = new ConcurrentQueue<BackupPartition>();
        run.Begin("Copying", sources.Sum(static one => one.End.Position - one.Progress.Position));
        await run.ForEachAsync(sources, async (source, token) =>
        {
            try
            {
                copied.Enqueue(await new PartitionBackup(source, repository, id, run).CopyAsync(catalog, token));
            }
            catch (ClusterLogException) when (source.IsDeleted)
            {
                // The caller leaves the topic out.
            }
        }, cancellationToken);
        return copied;
    }
}
