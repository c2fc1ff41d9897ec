using System.Buffers;
using System.Collections.Concurrent;
using ClusterLog.Client;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Producing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Backup;

/// <summary>Creates a backup: takes a cut, copies each partition, and writes the manifest.</summary>
internal sealed class BackupWriter(ClusterAccess access, BackupRepository repository, BackupRun run)
{
    /// <summary>The cluster's time, for a backup that a broker runs on its schedule.</summary>
    public DateTimeOffset? ScheduledAt { get; init; }

    /// <summary>Reads the cluster's metadata. Tests replace it to change topics between the steps.</summary>
    public Func<CancellationToken, Task<ExportClusterResponse>> ReadCluster { get; init; } =
        ReadFrom(access, omitsSecrets: repository.Cipher is null);

    public static Func<CancellationToken, Task<ExportClusterResponse>> ReadFrom(
        ClusterAccess access, bool omitsSecrets = false)
    {
        var request = new ExportClusterRequest { OmitsSecrets = omitsSecrets };
        var anyBroker = new CoordinatorClient(access, string.Empty);
        return token => anyBroker.CallAsync<ExportClusterRequest, ExportClusterResponse>(request, token);
    }

    /// <param name="isFull">Reuses no segments.</param>
    public async Task<BackupSummary> CreateAsync(bool isFull, CancellationToken cancellationToken)
    {
        var first = await ReadIdentifiedAsync(cancellationToken);
        if (first.IsEncrypted && repository.Cipher is null)
        {
            throw new ClusterLogException(ErrorCode.InvalidArgument, "The cluster encrypts its data, so its backup must be encrypted too. Pass --key-file.");
        }

        var clusterId = IdOf(first);
        var clusterName = (await ClusterIdentity.ReadAsync(access, cancellationToken)).Name;
        await using var cut = new ClusterCut(access, token => ReadSameClusterAsync(clusterId, token));
        var id = await repository.BeginAsync(clusterId, ScheduledAt ?? access.Time.GetUtcNow(), cancellationToken);
        var catalog = new SegmentCatalog(isFull ? [] : await repository.Store.ListAsync(SegmentCatalog.Folder, cancellationToken).ToHashSetAsync(null, cancellationToken));
        await cut.TakeAsync(cancellationToken);
        var schemas = await new SchemaBackup(access).ExportAsync(cancellationToken);
        var sources = cut.Partitions.Where(static one => !one.IsDeleted).ToList();
        var copied = await CopyAsync(sources, catalog, clusterId, id, cancellationToken);

        // If another cluster has taken over the addresses, every topic seems deleted.
        await ReadSameClusterAsync(clusterId, cancellationToken);
        var manifest = CreateManifest(cut, copied) with { Schemas = schemas };
        var summary = new BackupSummary(
            ManifestFile.Format,
            id,
            ManifestFile.KeyIdOf(repository.Cipher),
            manifest.TopicNames().Count(),
            manifest.Partitions.Count,
            manifest.Segments().Sum(static segment => segment.SizeBytes),
            manifest.Segments().Where(segment => segment.Key.Contains(id, StringComparison.Ordinal))
                .Sum(static segment => segment.SizeBytes),
            clusterId,
            clusterName,
            ScheduledAt,
            cut.Cluster.OmittedSecrets);
        await repository.CommitAsync(summary, manifest, run.Warn, cancellationToken);
        WarnAboutSecrets(summary);
        return summary;
    }

    private void WarnAboutSecrets(BackupSummary summary)
    {
        if (summary.OmittedSecrets is > 0 and { } count)
        {
            run.Warn($"The backup is not encrypted, so it leaves out {HumanFormat.Count(count, "secret")}. To keep "
                + "secrets, such as passwords, access keys and push targets, use --key-file or Backup.KeyFile.");
        }
        else if (summary is { KeyId: null, OmittedSecrets: null })
        {
            run.Warn("The backup is not encrypted and holds the cluster's secrets: the broker is too old to leave "
                + "them out. Use --key-file or Backup.KeyFile.");
        }
    }

    // A new cluster serves requests for a moment before it has an id.
    private async Task<ExportClusterResponse> ReadIdentifiedAsync(CancellationToken cancellationToken)
    {
        var start = access.Time.GetTimestamp();
        for (var attempt = 1; ; attempt++)
        {
            var cluster = await ReadCluster(cancellationToken);
            var isLate = access.Time.GetElapsedTime(start) > access.Options.RequestTimeout;
            if (isLate || ClusterIdentity.FindId(cluster.State) is not null)
            {
                return cluster;
            }

            await access.Backoff.DelayAsync(attempt, TimeSpan.Zero, cancellationToken);
        }
    }

    private static string IdOf(ExportClusterResponse cluster) => ClusterIdentity.FindId(cluster.State)
        ?? throw new ClusterLogException(ErrorCode.MetadataNotAvailable, "The cluster has no id yet. Try again.");

    private async Task<ExportClusterResponse> ReadSameClusterAsync(
        string clusterId, CancellationToken cancellationToken)
    {
        var cluster = await ReadCluster(cancellationToken);
        return IdOf(cluster) == clusterId ? cluster : throw new ClusterLogException(
            ErrorCode.InvalidArgument,
            $"The backup began in cluster {clusterId}, but the brokers now belong to cluster {IdOf(cluster)}.");
    }

    private BackupManifest CreateManifest(ClusterCut cut, IEnumerable<BackupPartition> copied)
    {
        var topics = cut.Cluster.Topics.ToDictionary(static topic => topic.Name);
        foreach (var deleted in cut.Partitions.Where(one => one.IsDeleted && topics.Remove(one.Topic.Name)))
        {
            run.Warn($"Topic '{deleted.Topic.Name}' was deleted during the backup and is left out.");
        }

        foreach (var late in cut.Unsettled.Where(one => topics.ContainsKey(one.Topic.Name)))
        {
            run.Warn($"{late.Topic.Name}/{late.Number} was created and trimmed during the backup. "
                + "What its consumers wrote to even newer topics is left out.");
        }

        var partitions = copied.Where(one => topics.ContainsKey(one.Topic))
            .OrderBy(static one => one.Topic, StringComparer.Ordinal).ThenBy(static one => one.Partition);
        var offsets = cut.GroupCoordinators.SelectMany(static one => one.Progress.Offsets)
            .Where(one => topics.GetValueOrDefault(one.Topic)?.CreatedAt == one.TopicCreatedAt);
        return new(cut.Cluster.State.ToArray(), [.. partitions], [.. offsets]);
    }

    private async Task<ConcurrentQueue<BackupPartition>> CopyAsync(
        List<SourcePartition> sources,
        SegmentCatalog catalog,
        string clusterId,
        string id,
        CancellationToken cancellationToken)
    {
        var copied = new ConcurrentQueue<BackupPartition>();
        run.Begin("Copying", sources.Sum(static one => one.End.Position - one.Progress.Position));
        await run.ForEachAsync(sources, async (source, token) =>
        {
            try
            {
                var backup = new PartitionBackup(source, repository, clusterId, id, run);
                copied.Enqueue(await backup.CopyAsync(catalog, token));
            }
            catch (ClusterLogException) when (source.IsDeleted)
            {
                // The caller leaves the topic out.
            }
        }, cancellationToken);
        return copied;
    }
}
