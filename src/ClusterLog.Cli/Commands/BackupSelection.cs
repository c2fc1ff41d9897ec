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
            warn($"{Describe(candidates)} Only that of cluster {newest.ClusterId} is verified; "
                + "use --cluster-id for another.");
        }

        return await repository.FindAsync(id, clusterId, cancellationToken);
    }

    /// <summary>
    /// Takes the newest if its cluster has replaced the others, as a restored one does. Never guesses between clusters
    /// that ran at the same time.
    /// </summary>
    /// <param name="target">For a single topic: the cluster to restore into, whose own backups are then meant.</param>
    public async Task<ManifestFile> ForRestoreAsync(
        Func<ClusterLogClient>? target, Action<string> warn, CancellationToken cancellationToken)
    {
        var all = await ListAsync(cancellationToken);
        var candidates = NewestOfEach(all);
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

        var newest = candidates[^1].ClusterId;
        if (all.SkipWhile(one => one.ClusterId != newest).Any(one => one.ClusterId != newest))
        {
            throw new InvalidDataException($"{Describe(candidates)} Choose one with --cluster-id or --id.");
        }

        warn($"{Describe(candidates)} Restoring that of cluster {newest}; use --cluster-id for another.");
        return await repository.FindAsync(id, clusterId, cancellationToken);
    }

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
