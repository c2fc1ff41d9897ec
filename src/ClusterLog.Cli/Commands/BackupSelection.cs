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
        if (await FindCandidatesAsync(cancellationToken) is [_, .., var newest] candidates)
        {
            warn($"{Describe(candidates)} Only that of cluster {newest.ClusterId} is verified; "
                + "use --cluster-id for another.");
        }

        return await repository.FindAsync(id, clusterId, cancellationToken);
    }

    /// <summary>Never guesses between clusters.</summary>
    /// <param name="target">For a single topic: the cluster to restore into, whose own backups are then meant.</param>
    public async Task<ManifestFile> ForRestoreAsync(Func<ClusterLogClient>? target, CancellationToken cancellationToken)
    {
        var candidates = await FindCandidatesAsync(cancellationToken);
        if (candidates.Count <= 1)
        {
            return await repository.FindAsync(id, clusterId, cancellationToken);
        }

        if (target is not null)
        {
            await using var client = target();
            var own = (await ClusterIdentity.ReadAsync(client.Access, cancellationToken)).Id;
            if (candidates.Exists(one => one.ClusterId == own))
            {
                return await repository.FindAsync(id, own, cancellationToken);
            }
        }

        throw new InvalidDataException($"{Describe(candidates)} Choose one with --cluster-id or --id.");
    }

    // The newest backup of each cluster, oldest first. Empty if the options select one.
    private async Task<List<StoredBackup>> FindCandidatesAsync(CancellationToken cancellationToken)
    {
        var all = id is null && clusterId is null ? await repository.ListWithClustersAsync(cancellationToken) : [];
        var known = all.Where(static one => one.ClusterId is not null);
        return [.. known.Reverse().DistinctBy(static one => one.ClusterId).Reverse()];
    }

    private string Describe(List<StoredBackup> candidates) =>
        $"{repository.Store} holds backups of {candidates.Count} clusters. The newest are "
        + $"{string.Join(", ", candidates.Select(static one => $"{one.Id} of cluster {one.ClusterId}"))}.";
}
