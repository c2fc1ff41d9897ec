using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Security;
using ClusterLog.PubSub.Calls;
using ClusterLog.PubSub.Wire;
using Google.Cloud.PubSub.V1;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace ClusterLog.PubSub.Resources;

/// <summary>Creates, reads, updates, detaches and deletes subscriptions.</summary>
internal static class SubscriptionActions
{
    public static async Task<Subscription> CreateAsync(PubSubCall call, Subscription request)
    {
        var subscription = Fields.Admit(request.Clone());
        var topicName = ResourceName.Parse(subscription.Topic, ResourceName.Topics);
        var name = ParseOrInvent(subscription.Name, topicName.Project, ResourceName.Subscriptions);
        var stored = call.Authorize(name, AclOperation.Create);
        call.Authorize(topicName, AclOperation.Read);
        subscription.Name = name.ToString();
        Fields.CheckLabels(subscription.Labels);
        await call.SyncAsync();
        var (catalog, topic) = (call.Broker.Catalog, await call.FindTopicAsync(topicName));
        if (call.Broker.FindSubscription(stored) is not null || Lookup.Detached.Find(catalog, stored) is not null)
        {
            throw Statuses.AlreadyExists(name);
        }

        var fields = Subscription.Descriptor.Fields.InDeclarationOrder().Select(static field => field.Name);
        var settings = SubscriptionMapping.ToSettings(call, subscription, topic, fields);
        settings[SubscriptionSetting.CrashIsolation] = "false";
        var given = QueueNameEntry.For(call.Names.ToQueueName(name.Project, name.Id));
        CatalogChange[] changes =
        [
            .. PushMapping.ToChanges(call, stored, subscription),
            .. given.Where(entry => catalog.Find(entry.Key) is null).Select(static entry => CatalogChange.Put(entry)),
            Lookup.Subscriptions.Put(catalog, stored, SubscriptionMapping.ToDefinition(subscription)),
        ];
        await call.FollowAsync(topic);
        var options = new SubscriptionOptions { From = StartPosition.Latest, Settings = settings, Changes = changes };
        await call.Admin.CreateSubscriptionAsync(stored, topic.Name, options, call.Aborted);
        return await DescribeAsync(call, name);
    }

    public static Task<Subscription> GetAsync(PubSubCall call, string fullName)
    {
        var name = ResourceName.Parse(fullName, ResourceName.Subscriptions);
        call.Authorize(name, AclOperation.Describe);
        return DescribeAsync(call, name);
    }

    public static async Task<ListSubscriptionsResponse> ListAsync(PubSubCall call, ListSubscriptionsRequest request)
    {
        await call.SyncAsync();
        var detached = call.Broker.Catalog.List(Lookup.Detached.Kind).Select(static entry => entry.Key.Resource);
        var stored = call.Host.SubscriptionNames.Where(one => call.Host.FindSubscription(one) is not null);
        var all = call.VisibleIn(request.Project, ResourceName.Subscriptions, stored.Concat(detached));
        var (names, token) = Page.Of(all, request.PageSize, request.PageToken);
        var subscriptions = names.Select(name => Describe(call, name)).OfType<Subscription>();
        return new() { Subscriptions = { subscriptions }, NextPageToken = token };
    }

    public static async Task<Subscription> UpdateAsync(PubSubCall call, Subscription wanted, FieldMask? mask)
    {
        var name = ResourceName.Parse(wanted.Name, ResourceName.Subscriptions);
        call.Authorize(name, AclOperation.Alter);
        await call.SyncAsync();
        var (catalog, stored) = (call.Broker.Catalog, await call.FindSubscriptionAsync(name));
        call.AuthorizeTopicOf(stored);
        var subscription = SubscriptionMapping.Describe(call, name, stored);
        var fields = Fields.Update(subscription, wanted.Clone(), mask);
        Fields.CheckLabels(Fields.Admit(subscription).Labels);
        var settings = SubscriptionMapping.ToSettings(call, subscription, stored.Topic, fields);

        // The deadline is also the timeout of a push, which excludes exactly-once delivery.
        var changesPush = fields.Overlaps(
            [SubscriptionMapping.Push, SubscriptionMapping.AckDeadline, "enable_exactly_once_delivery"]);
        var changes = changesPush ? PushMapping.ToChanges(call, stored.Name, subscription) : [];
        changes.Add(Lookup.Subscriptions.Put(catalog, stored.Name, SubscriptionMapping.ToDefinition(subscription)));
        await call.Client.AlterQueueAsync(stored.Name, settings, changes, call.Aborted);
        return await DescribeAsync(call, name);
    }

    public static async Task<Empty> DeleteAsync(PubSubCall call, string fullName)
    {
        var name = ResourceName.Parse(fullName, ResourceName.Subscriptions);
        var stored = call.Authorize(name, AclOperation.Delete);
        await call.SyncAsync();
        RequireOwn(call, name);
        var isDetached = Lookup.Detached.Find(call.Broker.Catalog, stored) is not null;
        if (isDetached)
        {
            await call.Admin.Catalog.ChangeAsync([CatalogChange.Delete(Lookup.Detached.KeyOf(stored))], call.Aborted);
        }

        if (call.FindSubscription(name) is not null)
        {
            await call.Admin.DeleteSubscriptionAsync(stored, call.Aborted);
            return new();
        }

        return isDetached ? new() : throw Statuses.NotFound(name);
    }

    /// <summary>Replaces the subscription with a note. If it fails in between, the subscription still works.</summary>
    public static async Task<DetachSubscriptionResponse> DetachAsync(PubSubCall call, string fullName)
    {
        var name = ResourceName.Parse(fullName, ResourceName.Subscriptions);
        var stored = call.Authorize(name, AclOperation.Alter, AclOperation.Delete);
        var subscription = await DescribeAsync(call, name);
        RequireOwn(call, name);
        if (!subscription.Detached)
        {
            (subscription.Topic, subscription.DeadLetterPolicy, subscription.PushConfig) = ("", null, new());
            var note = Lookup.Detached.Put(call.Broker.Catalog, stored, subscription, isOwned: false);
            await call.Admin.Catalog.ChangeAsync([note], call.Aborted);
            await call.Admin.DeleteSubscriptionAsync(stored, call.Aborted);
        }

        return new();
    }

    /// <summary>As at Google, a new resource without a name gets a random one.</summary>
    public static ResourceName ParseOrInvent(string fullName, string project, string collection) => fullName.Length > 0
        ? ResourceName.ParseNew(fullName, collection)
        : new(project, collection, $"{collection[..^1]}-{Guid.NewGuid():N}");

    private static void RequireOwn(PubSubCall call, ResourceName name)
    {
        if (call.FindSubscription(name) is { } one && Lookup.Subscriptions.Find(call.Broker.Catalog, one.Name) is null)
        {
            throw Statuses.Of(StatusCode.FailedPrecondition, ResourceOwner.DescribeForeign("subscription", one.Name));
        }
    }

    private static async Task<Subscription> DescribeAsync(PubSubCall call, ResourceName name)
    {
        await call.SyncAsync();
        return Describe(call, name) ?? throw Statuses.NotFound(name);
    }

    private static Subscription? Describe(PubSubCall call, ResourceName name) =>
        call.FindSubscription(name) is { } stored ? SubscriptionMapping.Describe(call, name, stored)
        : Lookup.Detached.Find(call.Broker.Catalog, call.Stored(name)) is { } detached
            ? new(detached) { Name = name.ToString(), Topic = Lookup.DeletedTopic, Detached = true }
        : null;
}
