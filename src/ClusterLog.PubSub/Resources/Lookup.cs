using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.PubSub.Calls;
using ClusterLog.PubSub.Wire;
using Google.Cloud.PubSub.V1;
using Grpc.Core;

namespace ClusterLog.PubSub.Resources;

/// <summary>Finds resources in the local metadata. Before it reports one as missing, it catches up.</summary>
internal static class Lookup
{
    /// <summary>The topic of a subscription that has outlived it.</summary>
    public const string DeletedTopic = "_deleted-topic_";

    public static DefinitionKind<Topic> Topics { get; } = new(PubSubDefinition.TopicKind, AclResourceType.Topic);

    public static DefinitionKind<Subscription> Subscriptions { get; } =
        new(PubSubDefinition.SubscriptionKind, AclResourceType.Subscription);

    /// <summary>All that remains of a detached subscription.</summary>
    public static DefinitionKind<Subscription> Detached { get; } =
        new(PubSubDefinition.DetachedKind, AclResourceType.Subscription);

    public static DefinitionKind<Snapshot> Snapshots { get; } =
        new(PubSubDefinition.SnapshotKind, AclResourceType.Subscription);

    public static async ValueTask<StoredTopic> FindTopicAsync(this PubSubCall call, ResourceName name)
    {
        var stored = call.Stored(name);
        if (call.Host.FindTopic(stored) is { } found)
        {
            return found;
        }

        await call.SyncAsync();
        return call.Host.FindTopic(stored) ?? throw Statuses.NotFound(name);
    }

    /// <summary>Finds a subscription or a snapshot.</summary>
    public static async ValueTask<StoredSubscription> FindSubscriptionAsync(this PubSubCall call, ResourceName name)
    {
        if (call.FindSubscription(name) is { } found)
        {
            return found;
        }

        await call.SyncAsync();
        return call.FindSubscription(name) ?? throw (Detached.Find(call.Broker.Catalog, call.Stored(name)) is null
            ? Statuses.NotFound(name)
            : Statuses.Of(StatusCode.FailedPrecondition, $"The subscription {name.Id} is detached."));
    }

    public static StoredSubscription? FindSubscription(this PubSubCall call, ResourceName name) =>
        call.Host.FindSubscription(call.Stored(name)) is { } found
        && found.SnapshotExpiresAt > 0 == (name.Collection == ResourceName.Snapshots)
            ? found
            : null;

    /// <summary>The resources of a collection that the caller may describe, among some stored names.</summary>
    public static IEnumerable<ResourceName> Visible(
        this PubSubCall call, string collection, IEnumerable<string> stored) =>
        stored.Where(one => call.Allows(collection, one))
            .Select(one => call.NameOf(collection, one))
            .OfType<ResourceName>();

    /// <summary>As <see cref="Visible"/>, in one project.</summary>
    public static IEnumerable<ResourceName> VisibleIn(
        this PubSubCall call, string projectName, string collection, IEnumerable<string> stored)
    {
        var project = ResourceName.ParseProject(projectName);
        var prefix = call.Names.PrefixOf(project);
        return call.Visible(collection, stored.Where(one => one.StartsWith(prefix, StringComparison.Ordinal)))
            .Where(name => name.Project == project);
    }

    /// <summary>
    /// The name of a topic that the caller did not send. It is hidden unless the caller may describe it.
    /// </summary>
    public static string ShowTopic(this PubSubCall call, string stored)
    {
        var shown = call.Allows(ResourceName.Topics, stored) ? stored : NameFilter.Hidden;
        var (project, id) = call.Names.Show(shown);
        return (call.NameOf(ResourceName.Topics, shown) ?? new(project, ResourceName.Topics, id)).ToString();
    }

    public static string ShowTopic(this PubSubCall call, StoredTopic topic) =>
        topic.IsRetired ? DeletedTopic : call.ShowTopic(topic.Name);

    /// <summary>Null if no name of the collection leads to the stored name.</summary>
    public static ResourceName? NameOf(this PubSubCall call, string collection, string stored)
    {
        var catalog = call.Broker.Catalog;
        var plain = collection == ResourceName.Snapshots ? SnapshotNames.Parse(stored) : stored;

        // The definition has the name behind a hash.
        var text = plain is not null && call.Names.Find(plain) is var (project, id)
            ? new ResourceName(project, collection, id).ToString()
            : collection switch
            {
                ResourceName.Topics => Topics.Find(catalog, stored)?.Name,
                ResourceName.Snapshots => Snapshots.Find(catalog, stored)?.Name,
                _ => (Subscriptions.Find(catalog, stored) ?? Detached.Find(catalog, stored))?.Name,
            };
        return ResourceName.TryParse(text ?? "", collection) is { } name && call.Stored(name) == stored ? name : null;
    }
}
