using System.Collections.Concurrent;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Tiering;

/// <summary>
/// Deletes the objects that no manifest lists or can ever list: expired, merged and abandoned ones of the partitions led here, and all of
/// deleted topics. The decision uses no clock and stays valid forever, so a deposed or paused leader may act on it.
/// </summary>
internal sealed class OrphanCollector(
    RemoteStore store, StoreGuard guard, StoreOwnership ownership, IShards shards, Func<MetadataSnapshot> metadata)
{
    private const long RetryMilliseconds = 60_000;

    // If this is a copy of a running cluster, the original's next check of the store must have time to notice it.
    private const long StartMilliseconds = 12_000;

    // By partition, the DataKeyHistory.Since up to which no object was left after a collection.
    private readonly ConcurrentDictionary<GroupId, UploadId> _collected = new();
    private volatile GroupId[]? _tiered;
    private long? _earlyAt;

    /// <summary>Whether the store is known to hold no object of a partition from before its current data key.</summary>
    public bool HasDeletedReplaced(GroupId group, DataKeyHistory history) =>
        _collected.TryGetValue(group, out var since) && since == history.Since;

    /// <summary>Whether a collection has run since this broker started and since a tiered topic was deleted.</summary>
    public bool HasDeletedDropped(MetadataSnapshot snapshot) => _tiered?.All(snapshot.ByGroup.ContainsKey) == true;

    /// <summary>
    /// Collects ahead of the schedule if unlisted objects may be in plaintext or under an old key. One call at a time.
    /// </summary>
    public async Task RunIfOutdatedAsync(CancellationToken cancellationToken)
    {
        var now = store.Time.GetMilliseconds();
        if (guard.IsValid && now >= (_earlyAt ??= now + StartMilliseconds) && await FindOutdatedAsync() is { } isDone)
        {
            await RunOnceAsync(cancellationToken);
            _earlyAt = isDone() ? now : store.Time.GetMilliseconds() + RetryMilliseconds;
        }
    }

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

    /// <summary>Null if no early collection is needed; otherwise a test of whether it has succeeded.</summary>
    private async Task<Func<bool>?> FindOutdatedAsync()
    {
        var snapshot = metadata();
        var rewritten = RewrittenOf(await ReadManifestsAsync(snapshot));
        return IsDone() ? null : IsDone;

        bool IsDone() => HasDeletedDropped(snapshot) && rewritten.All(one => HasDeletedReplaced(one.Key, one.Value));
    }

    private static Dictionary<GroupId, DataKeyHistory> RewrittenOf(Dictionary<GroupId, TieringPlan> led) => led
        .Where(static one => one.Value.Manifest.History is { IsProtected: true, Retired.IsEmpty: true })
        .ToDictionary(static one => one.Key, static one => one.Value.Manifest.History!);

    private async Task CollectAsync(MetadataSnapshot snapshot, CancellationToken cancellationToken)
    {
        var led = await ReadManifestsAsync(snapshot);
        var rewritten = RewrittenOf(led);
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
            rewritten.Remove(group);
        }

        // The listing may have taken long.
        await guard.RequireAsync(cancellationToken);
        if (await ownership.FindDoubtAsync(cancellationToken) is { } doubt)
        {
            if (orphans.Count > 0)
            {
                store.Report(TieringOperation.Own, store.Objects, doubt);
            }

            return;
        }

        foreach (var (group, id) in orphans)
        {
            await store.Objects.DeleteAsync(store.KeyOf(group, id), cancellationToken);
            store.Counters.Deleted.Add(1);
        }

        await store.Objects.AbortPutsAsync(store.Folder, key => store.Parse(key) is { } found && IsOrphan(found), cancellationToken);
        Record(snapshot, rewritten);

        bool IsOrphan((GroupId Group, UploadId Id) found) => led.TryGetValue(found.Group, out var plan)
            ? !live.Contains(found) && plan.Manifest.IsFenced(found.Id, plan.Term)
            : found.Group.Value < snapshot.NextGroupId.Value && !snapshot.ByGroup.ContainsKey(found.Group);
    }

    private void Record(MetadataSnapshot snapshot, Dictionary<GroupId, DataKeyHistory> rewritten)
    {
        foreach (var (group, history) in rewritten)
        {
            _collected[group] = history.Since;
        }

        foreach (var deleted in _collected.Keys.Where(group => !snapshot.ByGroup.ContainsKey(group)))
        {
            _collected.TryRemove(deleted, out _);
        }

        _tiered = [.. snapshot.ByGroup.Keys.Where(group => snapshot.ByGroup[group].Config.RemoteStorage)];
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
