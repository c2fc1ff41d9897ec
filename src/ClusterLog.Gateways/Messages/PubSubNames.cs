using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Naming;

namespace ClusterLog.Gateways.Messages;

/// <summary>Maps Google Pub/Sub's projects and ids to stored names. A project is a virtual host. Thread safe.</summary>
internal sealed class PubSubNames(GatewayOptions options, ILocalBroker broker)
{
    public QueueName ToQueueName(string project, string id) =>
        project == options.PubSubProject ? new(id) : new(id, project);

    /// <summary>What the stored names of a project start with.</summary>
    public string PrefixOf(string project) => QueueNames.PrefixOf(ToQueueName(project, "").VirtualHost);

    /// <summary>Null if no Pub/Sub name leads to the stored name.</summary>
    public (string Project, string Id)? Find(string stored)
    {
        var name = QueueNames.MayBeIn(stored)
            ? QueueNames.Parse(stored) ?? QueueNameEntry.Find(broker.Catalog, stored)
            : new(stored);
        var project = name?.VirtualHost == QueueNames.DefaultVirtualHost ? options.PubSubProject : name?.VirtualHost;
        return name is not null && !(project + name.Name).Contains('/')
            && ToQueueName(project!, name.Name).ToStoredName() == stored
            ? (project!, name.Name)
            : null;
    }

    /// <summary>As <see cref="Find"/>, for display: a name that has no other form stays as it is.</summary>
    public (string Project, string Id) Show(string stored) => Find(stored) ?? (options.PubSubProject, stored);
}
