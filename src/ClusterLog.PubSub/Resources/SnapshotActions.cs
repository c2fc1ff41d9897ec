using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Security;
using ClusterLog.PubSub.Calls;
using ClusterLog.PubSub.Wire;
using Google.Cloud.PubSub.V1;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace ClusterLog.PubSub.Resources;

/// <summary>Manages snapshots, and seeks subscriptions to snapshots and times.</summary>
internal static class SnapshotActions
{
    private static readonly TimeSpan LifetimeMax = TimeSpan.FromDays(7);
    private static readonly TimeSpan LifetimeMin = TimeSpan.FromHours(1);

    public static async Task<Snapshot> CreateAsync(PubSubCall call, CreateSnapshotRequest request)
    {
        var sourceName = ResourceName.Parse(request.Subscription, ResourceName.Subscriptions);
        var name = SubscriptionActions.ParseOrInvent(request.Name, sourceName.Project, ResourceName.Snapshots);
        var stored = call.Authorize(name, AclOperation.Create, AclOperation.Alter);
        Fields.CheckLabels(request.Labels);
        var source = await FindForSeekAsync(call, sourceName, AclOperation.Read);
        if (call.Broker.FindSubscription(stored) is not null)
        {
            throw Statuses.AlreadyExists(name);
        }

        // As at Google, it lasts until the oldest unacknowledged message is 7 days old.
        var progress = await call.Admin.DescribeSubscriptionAsync(source.Name, call.Aborted);
        var lifetime = LifetimeMax - (progress.Partitions.Max(static one => one.TimeLag) ?? TimeSpan.Zero);
        if (lifetime < LifetimeMin)
        {
            throw Statuses.Of(
                StatusCode.FailedPrecondition, "The backlog is too old: the snapshot would expire in an hour.");
        }

        var definition = new Snapshot { Name = name.ToString(), Labels = { request.Labels } };
        await call.Admin.Snapshots.CreateAsync(
            SnapshotNames.Parse(stored)!,
            source.Name,
            call.Broker.Clock.GetUtcNow() + lifetime,
            [Lookup.Snapshots.Put(call.Broker.Catalog, stored, definition)],
            call.Aborted);
        return await GetAsync(call, name.ToString());
    }

    public static async Task<Snapshot> GetAsync(PubSubCall call, string fullName)
    {
        var (name, stored) = await FindAsync(call, fullName, AclOperation.Describe);
        return Describe(call, name, stored);
    }

    public static async Task<ListSnapshotsResponse> ListAsync(PubSubCall call, ListSnapshotsRequest request)
    {
        await call.SyncAsync();
        var all = call.VisibleIn(request.Project, ResourceName.Snapshots, call.Host.SubscriptionNames);
        var (names, token) = Page.Of(all, request.PageSize, request.PageToken);
        var snapshots = from name in names
                        let stored = call.FindSubscription(name)
                        where stored is not null
                        select Describe(call, name, stored);
        return new() { Snapshots = { snapshots }, NextPageToken = token };
    }

    public static async Task<Snapshot> UpdateAsync(PubSubCall call, UpdateSnapshotRequest request)
    {
        var wanted = request.Snapshot ?? new();
        var (name, stored) = await FindAsync(call, wanted.Name, AclOperation.Alter);
        call.AuthorizeTopicOf(stored);
        var (catalog, snapshot) = (call.Broker.Catalog, Describe(call, name, stored));
        Dictionary<string, string> settings = [];
        if (Fields.Update(snapshot, wanted, request.UpdateMask).Contains("expire_time"))
        {
            var (now, expiry) =
                (call.Broker.Clock.GetUtcNow().ToUnixTimeMilliseconds(), snapshot.ExpireTime?.ToUnixMs());
            settings[SubscriptionSetting.SnapshotExpiry] = expiry > now && expiry - now <= LifetimeMax.TotalMilliseconds
                ? FormattableString.Invariant($"{expiry}")
                : throw Statuses.Invalid("The expire_time must be within the next 7 days.");
        }

        Fields.CheckLabels(snapshot.Labels);
        var put = Lookup.Snapshots.Put(
            catalog, stored.Name, new() { Name = snapshot.Name, Labels = { snapshot.Labels } });
        await call.Client.AlterQueueAsync(stored.Name, settings, [put], call.Aborted);
        return await GetAsync(call, wanted.Name);
    }

    public static async Task<Empty> DeleteAsync(PubSubCall call, string fullName)
    {
        var (_, stored) = await FindAsync(call, fullName, AclOperation.Delete);
        await call.Admin.DeleteSubscriptionAsync(stored.Name, call.Aborted);
        return new();
    }

    public static async Task<SeekResponse> SeekAsync(PubSubCall call, SeekRequest request)
    {
        var name = ResourceName.Parse(request.Subscription, ResourceName.Subscriptions);
        var subscription = await FindForSeekAsync(call, name, AclOperation.Alter);
        if (request.Time is { } time)
        {
            await SeekToTimeAsync(call, subscription, DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixMs()));
            return new();
        }

        var (_, snapshot) = request.HasSnapshot
            ? await FindAsync(call, request.Snapshot, AclOperation.Read)
            : throw Statuses.Invalid("A seek needs a time or a snapshot.");
        if (snapshot.Topic.Id != subscription.Topic.Id)
        {
            throw Statuses.Of(
                StatusCode.FailedPrecondition, "The snapshot and the subscription have different topics.");
        }

        await call.Admin.Snapshots.SeekAsync(subscription.Name, SnapshotNames.Parse(snapshot.Name)!, call.Aborted);
        return new();
    }

    private static async Task SeekToTimeAsync(PubSubCall call, StoredSubscription subscription, DateTimeOffset time)
    {
        var (topic, position) = (subscription.Topic, StartPosition.AtTimestamp(time));
        int[] partitions = [.. Enumerable.Range(0, topic.Partitions)];
        var offsets = await call.Client.FindOffsetsAsync(topic.Name, partitions, position, call.Aborted);

        // Only a topic's own retention gives a subscription messages from before its creation.
        var starts = topic.DeletesAcked && TopicActions.RetentionOf(call, topic) is null ? subscription.Starts : [];
        await Task.WhenAll(partitions.Select(partition => call.Admin.SeekSubscriptionAsync(
            subscription.Name,
            StartPosition.AtOffset(Math.Max(offsets[partition], starts.ElementAtOrDefault(partition))),
            new() { SkipEarlier = true, Topic = topic.Name, Partition = partition },
            call.Aborted)));
    }

    private static async Task<StoredSubscription> FindForSeekAsync(
        PubSubCall call, ResourceName name, AclOperation operation)
    {
        call.Authorize(name, operation);
        await call.SyncAsync();
        var subscription = await call.FindSubscriptionAsync(name);
        call.AuthorizeTopicOf(subscription);
        await call.FollowAsync(subscription.Topic);
        return subscription;
    }

    private static async Task<(ResourceName, StoredSubscription)> FindAsync(
        PubSubCall call, string fullName, AclOperation operation)
    {
        var name = ResourceName.Parse(fullName, ResourceName.Snapshots);
        call.Authorize(name, operation);
        await call.SyncAsync();
        return (name, await call.FindSubscriptionAsync(name));
    }

    private static Snapshot Describe(PubSubCall call, ResourceName name, StoredSubscription stored) =>
        new(Lookup.Snapshots.Find(call.Broker.Catalog, stored.Name) ?? new())
        {
            Name = name.ToString(),
            Topic = call.ShowTopic(stored.Topic),
            ExpireTime = Durations.ToTimestamp(stored.SnapshotExpiresAt),
        };
}
