using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Tiering;

/// <summary>
/// Deletes the objects that no manifest lists or can ever list: expired, merged and abandoned ones of the partitions led here, and all of
/// deleted topics. The decision uses no clock and stays valid forever, so a deposed or paused leader may act on it.
/// </summary>
internal sealed class OrphanCollector(
    RemoteStore store, StoreGuard guard, IShards shards, Func<MetadataSnapshot> metadata)
{
    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (guard.IsValid)
            {
                await CollectAsync(metadata(), cancellationToken);
            }
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            store.Report(TieringOperation.Collect, store.Folder, error.Message);
        }
    }

    private async Task CollectAsync(MetadataSnapshot snapshot, CancellationToken cancellationToken)
    {
        var led = await ReadManifestsAsync(snapshot);
        var unseen = led.SelectMany(static one => one.Value.Manifest.Segments.Select(segment => (Group: one.Key, segment.Id))).ToHashSet();
        var (live, orphans) = (unseen.ToHashSet(), new List<(GroupId Group, UploadId Id)>());
        await foreach (var item in store.Objects.ListAsync(store.Folder, cancellationToken))
        {
            if (store.Parse(item.Key) is { } found && !unseen.Remove(found) && IsOrphan(found))
            {
                orphans.Add(found);
            }
        }

        // A manifest that names a missing object may have been rolled back, and an orphan may be the only copy of those records.
        foreach (var (group, id) in unseen.DistinctBy(static missing => missing.Group))
        {
            store.Report(TieringOperation.Collect, snapshot.ByGroup[group], $"object {store.KeyOf(group, id)} is missing");
            orphans.RemoveAll(orphan => orphan.Group == group);
        }

        // The listing may have taken long.
        await guard.RequireAsync(cancellationToken);
        await guard.RequireExclusiveAsync(cancellationToken);
        foreach (var (group, id) in orphans)
        {
            await store.Objects.DeleteAsync(store.KeyOf(group, id), cancellationToken);
            store.Counters.Deleted.Add(1);
        }

        await store.Objects.AbortPutsAsync(store.Folder, key => store.Parse(key) is { } found && IsOrphan(found), cancellationToken);

        bool IsOrphan((GroupId Group, UploadId Id) found) => led.TryGetValue(found.Group, out var plan)
            ? !live.Contains(found) && plan.Manifest.IsFenced(found.Id, plan.Term)
            : found.Group.Value < snapshot.NextGroupId.Value && !snapshot.ByGroup.ContainsKey(found.Group);
    }

    private async Task<Dictionary<GroupId, TieringPlan>> ReadManifestsAsync(MetadataSnapshot snapshot)
    {
        Dictionary<GroupId, TieringPlan> led = [];
        foreach (var group in snapshot.ByGroup.Where(static one => one.Value.Config.RemoteStorage).Select(static one => one.Key).Order())
        {
            if (await shards.AskAsync(group, shard => TieringPlan.Of(shard.Find(group)?.Machine as Partition)) is { Obstacle: null } plan)
            {
                led[group] = plan;
            }
        }

        return led;
    }
}
