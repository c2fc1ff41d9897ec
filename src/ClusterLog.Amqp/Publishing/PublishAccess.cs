using ClusterLog.Amqp.Topology;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Publishing;

/// <summary>
/// Asks the broker what one connection may publish, once per metadata version. Publishes are pipelined, so the refusal
/// of a write would come too late to close the channel with 403. One call at a time.
/// </summary>
internal sealed class PublishAccess(VirtualHost host)
{
    private const string Action = "AmqpPublish";

    private readonly HashSet<string> _writable = [];
    private readonly Dictionary<string, CopyPath> _paths = [];
    private readonly Dictionary<CatalogEntry, bool> _trusted = new(ReferenceEqualityComparer.Instance);
    private long _version;
    private volatile bool _hasUsedGrant;

    /// <summary>Whether a copy has gone to a queue on which the publisher has no right. Any thread.</summary>
    public bool HasUsedGrant => _hasUsedGrant;

    /// <summary>Fails without Write on an exchange, or on the topic of a queue that a message names.</summary>
    public void Authorize(string resource)
    {
        Refresh();
        if (!_writable.Contains(resource))
        {
            host.Authorize(Action, resource, AclOperation.Write);
            _writable.Add(resource);
        }
    }

    /// <inheritdoc cref="ILocalRoutes.PathTo"/>
    public CopyPath PathTo(Queue queue)
    {
        Refresh();
        if (!_paths.TryGetValue(queue.Topic, out var path))
        {
            path = _paths[queue.Topic] = host.Broker.Routes.PathTo(host.Lease.Caller, Action, queue.Topic);
            _hasUsedGrant |= path == CopyPath.Granted;
        }

        return path;
    }

    /// <inheritdoc cref="ILocalRoutes.IsTrusted"/>
    public bool IsTrusted(CatalogEntry route) =>
        _trusted.TryGetValue(route, out var isTrusted)
            ? isTrusted : _trusted[route] = host.Broker.Routes.IsTrusted(route);

    private void Refresh()
    {
        if (host.Broker.Version is var version && version != _version)
        {
            _version = version;
            _writable.Clear();
            _paths.Clear();
            _trusted.Clear();
        }
    }
}
