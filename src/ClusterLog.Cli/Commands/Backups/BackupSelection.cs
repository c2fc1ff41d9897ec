using ClusterLog.Backup;
using ClusterLog.Client;

namespace ClusterLog.Cli.Commands;

/// <summary>Picks the backup that a command means. "The newest" is ambiguous if clusters share a location.</summary>
/// <param name="id">The value of --id.</param>
/// <param name="clusterId">The value of --cluster-id.</param>
internal sealed class BackupSelection(BackupRepository repository, string? id, string? clusterId)
{
    /// <summary>Takes the newest of any cluster, and says whose it is.</summary>
    public async Task<ManifestFile> ForVerifyAsync(Action<string> warn, CancellationToken cancellationToken)
    {
        if (NewestOfEach(await ListAsync(cancellationToken)) is [_, .., var newest] candidates)
        {
            warn($"{Describe(candidates)} Verifying the backup of cluster {newest.ClusterId}; "
                + "use --cluster-id for another.");
        }

        return await repository.FindAsync(id, clusterId, cancellationToken);
    }

    /// <summary>
    /// Takes the newest if its cluster has replaced the others, as a restored one does. Never guesses between clusters
    /// that ran at the same time.
    /// </summary>
    /// <param name="target">
    /// The cluster to restore into. A single topic comes from its own backups, and a whole restore from another's.
    /// </param>
    public async Task<ManifestFile> ForRestoreAsync(
        Func<ClusterLogClient> target, bool isWhole, Action<string> warn, CancellationToken cancellationToken)
    {
        var all = await ListAsync(cancellationToken);
        var candidates = NewestOfEach(all);
        if (candidates.Count <= 1)
        {
            return await repository.FindAsync(id, clusterId, cancellationToken);
        }

        await using var client = target();
        var own = (await ClusterIdentity.ReadAsync(client.Access, cancellationToken)).Id;
        if (!isWhole && candidates.Exists(one => one.ClusterId == own))
        {
            return await repository.FindAsync(id, own, cancellationToken);
        }

        foreach (var candidate in candidates)
        {
            var summary = await TryReadSummaryAsync(candidate, cancellationToken);
            if (candidate.ClusterId == own && summary is { SizeBytes: > 0 })
            {
                // It may have lost its topics, and then another cluster's backup would bring back outdated records.
                throw Ambiguous(candidates, $" Cluster {own} is the restore target.");
            }

            if (candidate.ClusterId == own || summary is { Topics: 0 })
            {
                all.RemoveAll(one => one.ClusterId == candidate.ClusterId);
            }
        }

        var newest = all.LastOrDefault()?.ClusterId
            ?? throw Ambiguous(candidates, " Each is empty or belongs to the target cluster.");
        if (all.SkipWhile(one => one.ClusterId != newest).Any(one => one.ClusterId != newest))
        {
            throw Ambiguous(candidates);
        }

        warn($"{Describe(candidates)} Restoring the backup of cluster {newest}; use --cluster-id for another.");

        // Without the filter, a newer backup whose cluster is unknown is reported instead of passed over.
        return await repository.FindAsync(id, newest == candidates[^1].ClusterId ? null : newest, cancellationToken);
    }

    private async Task<BackupSummary?> TryReadSummaryAsync(StoredBackup backup, CancellationToken cancellationToken)
    {
        try
        {
            return backup.ManifestBytes is { } bytes
                ? (await repository.LoadAsync(backup.Id, bytes, cancellationToken)).ReadSummary()
                : null;
        }
        catch (Exception error) when (error is InvalidDataException or FileNotFoundException)
        {
            // The restore reports it if this backup is chosen.
            return null;
        }
    }

    private InvalidDataException Ambiguous(List<StoredBackup> candidates, string detail = "") =>
        new($"{Describe(candidates)}{detail} Choose one with --cluster-id or --id.");

    // The backups whose cluster is known, oldest first. Empty if the options select one.
    private async Task<List<StoredBackup>> ListAsync(CancellationToken cancellationToken)
    {
        var all = id is null && clusterId is null ? await repository.ListWithClustersAsync(cancellationToken) : [];
        return all.FindAll(static one => one.ClusterId is not null);
    }

    private static List<StoredBackup> NewestOfEach(IEnumerable<StoredBackup> all) =>
        [.. all.Reverse().DistinctBy(static one => one.ClusterId).Reverse()];

    private string Describe(List<StoredBackup> candidates) =>
        $"{repository.Store} holds backups of {candidates.Count} clusters. The newest are "
        + $"{string.Join(", ", candidates.Select(static one => $"{one.Id} of cluster {one.ClusterId}"))}.";
}
