using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Features.Forwarding;

/// <summary>
/// Looks after the dead-letter queues that this broker leads, once a second. It resumes forwarding after a leader
/// change, deletes the empty buffers of deleted queues, and reconciles queues with redrive subscriptions.
/// </summary>
internal sealed class LetterSweeper(
    int broker,
    IMetadataGroup metadata,
    MetadataService service,
    ILeaderLookup leaders,
    Func<PartitionInfo, Task<(ErrorCode Code, long Offset)>> readEnd,
    LetterForwarder forwarder,
    TimeProvider time) : IAsyncDisposable
{
    /// <summary>A buffer is created before its queue, which gets this long to appear.</summary>
    private const long UnusedMsMax = 30_000;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>From when each buffer may be deleted if no queue uses it.</summary>
    private Dictionary<LogIndex, long> _deletableAt = [];
    private Watched _watched = new(null, [], []);
    private Rounds? _rounds;

    public void Start() => (_rounds = new(Interval, time, RunOnceAsync, forwarder.Logger.LetterSweeperFailed)).Start();

    public ValueTask DisposeAsync() => _rounds?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static Watched FindWatched(MetadataSnapshot snapshot)
    {
        var used = snapshot.Subscriptions.Values.Select(static one => one.Settings.DeadLetterTopic).ToHashSet();
        var buffers =
            from entry in snapshot.Catalog.List(DeadLetterRoute.Kind)
            let partition = snapshot.FindPartition(entry.Key.Resource, 0)
            let subscription = partition?.FindServed(entry.Key.Resource)
            where subscription is not null && LetterQueues.IsBuffer(snapshot, subscription.Name)
            where !partition.Config.IsReadOnly
            select new Buffer(entry, partition, subscription, used.Contains(subscription.Name));
        var trackedTwice =
            from source in snapshot.Subscriptions.Values
            where snapshot.Subscriptions.ContainsKey(RedriveSubscription.NameOf(source.Name))
            from queue in LetterQueues.Of(snapshot, source)
            where queue is { Queue: not null, Progress: not null, Partition.Config.IsReadOnly: false }
            select (source, queue);
        return new(snapshot, [.. buffers], [.. trackedTwice]);
    }

    private async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        var snapshot = metadata.Snapshot;
        if (snapshot.FeatureLevel < FeatureLevel.QueueModel || !metadata.HasCaughtUp)
        {
            return;
        }

        if (!ReferenceEquals(snapshot, _watched.Source))
        {
            var now = time.GetMilliseconds();
            _watched = FindWatched(snapshot);
            _deletableAt = _watched.Buffers.ToDictionary(
                static one => one.Subscription.Id,
                one => one.IsUsed ? now : _deletableAt.GetValueOrDefault(one.Subscription.Id, now + UnusedMsMax));
            forwarder.Letters.Trim(snapshot);
        }

        foreach (var buffer in _watched.Buffers.Where(one => IsLedHere(one.Partition)))
        {
            forwarder.Wake(buffer.Partition);
            if (!buffer.IsUsed)
            {
                await TryAsync(DeleteIfEmptyAsync(buffer, cancellationToken), cancellationToken);
            }
        }

        foreach (var (source, queue) in _watched.TrackedTwice.Where(one => IsLedHere(one.Queue.Partition)))
        {
            await TryAsync(forwarder.Letters.ReconcileAsync(source, queue), cancellationToken);
        }
    }

    private static async Task TryAsync(Task work, CancellationToken cancellationToken)
    {
        try
        {
            await work.WaitAsync(cancellationToken);
        }
        catch (BrokerException)
        {
            // Leadership has moved, or the next round retries.
        }
    }

    private bool IsLedHere(PartitionInfo partition) => leaders.LeaderOf(partition.Group).Leader.Value == broker;

    private async Task DeleteIfEmptyAsync(Buffer buffer, CancellationToken cancellationToken)
    {
        var (name, id) = (buffer.Subscription.Name, buffer.Subscription.Id);
        var router = new LetterRouter(metadata.Snapshot, buffer.Entry, forwarder.Authorization.Mode);

        // The read confirms that this broker has the newest letters. A buffer that ever had one has had its queue.
        if (router.MayUseBuffer(AclOperation.Delete)
            && await readEnd(buffer.Partition) is (ErrorCode.None, var end)
            && (end > 0 || _deletableAt[id] <= time.GetMilliseconds())
            && await forwarder.SyncMetadata()
            && !metadata.Snapshot.Subscriptions.Values.Any(one => one.Settings.DeadLetterTopic == name)
            && await forwarder.Letters.TryListAsync(buffer.Partition, buffer.Subscription, skipsLeased: false) is [])
        {
            await service.ProposeAsync(new DeleteQueueCommand(name, id, IfIdle: false), cancellationToken);
        }
    }

    private sealed record Buffer(
        CatalogEntry Entry, PartitionInfo Partition, SubscriptionInfo Subscription, bool IsUsed);

    private sealed record Watched(
        MetadataSnapshot? Source, Buffer[] Buffers, (SubscriptionInfo Source, LetterQueue Queue)[] TrackedTwice);
}
