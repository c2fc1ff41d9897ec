using ClusterLog.Amqp.Model;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Gateways;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Topology;

/// <summary>One caller's access to a virtual host. Thread safe.</summary>
internal sealed class VirtualHost(string name, ClientLease lease, ILocalBroker broker, TopologyCache cache)
{
    public string Name => name;

    public ClientLease Lease => lease;

    public ILocalBroker Broker => broker;

    public Admin Admin => lease.Client.Admin;

    public ClusterLogClient Client => lease.Client;

    public ExchangeTable Exchanges => cache.Exchanges;

    public IgnoredArguments Ignored => cache.Ignored;

    public string DefaultQueueType => VirtualHostDefinition.DefaultQueueTypeOf(broker.Catalog, name);

    /// <summary>Only for the code that handles the connection's frames.</summary>
    public MentionedNames Mentioned { get; } = new(name);

    public ConnectionSession Session { get; } = new(broker);

    /// <summary>For names that the client did not send.</summary>
    public NameFilter Names => new((type, one) => broker.Allows(lease.Caller, type, one, AclOperation.Describe));

    /// <summary>The same access through <see cref="ClientLease.Routing"/>.</summary>
    public VirtualHost ForRouting() => new(name, lease.Routing, broker, cache);

    public string ResourceOf(string entity) => QueueNames.Of(entity, name);

    public string Describe(string kind, string entity) => $"{kind} '{entity}' in vhost '{name}'";

    public Queue? FindQueue(string queue) => cache.FindQueue(name, queue);

    public Exchange? FindExchange(string exchange) => Exchanges.Find(name, exchange);

    public bool Exists(Queue queue) => broker.FindSubscription(queue.Subscription)?.Version == queue.Id;

    public AmqpException NotFound(string kind, string entity) => new(ReplyCode.NotFound, $"no {Describe(kind, entity)}");

    /// <summary>The error with the client's own names. A denial outside its tenant says where the tenant is.</summary>
    public AmqpException Explain(AmqpException reason, Exception cause)
    {
        var message = Mentioned.Show(reason.Message, Names);
        if (cause is ClusterLogException { Code: ErrorCode.AccessDenied }
            && broker.TenantPrefixesOf(lease.Caller) is [var first, ..] prefixes
            && !prefixes.Any(prefix => QueueNames.PrefixOf(name).StartsWith(prefix, StringComparison.Ordinal)
                || message.Contains($"'{prefix}", StringComparison.Ordinal)))
        {
            message += $" Use your tenant's vhost, such as '{(first[^1] == '.' ? first[..^1] : first + "prod")}'.";
        }

        return new(reason.Code, message);
    }

    public void Authorize(string action, string resource, AclOperation operation, AclResourceType type = AclResourceType.Topic) =>
        broker.Authorize(lease.Caller, action, type, resource, operation);

    /// <summary>Waits until the client knows the queue's current topic, and not a deleted one of the same name.</summary>
    public Task ResolveAsync(Queue queue, CancellationToken cancellationToken) => TopicName.IsPattern(queue.Topic)
        ? throw AmqpException.Precondition($"{Describe("queue", queue.Name)} subscribes to a topic pattern, which AMQP cannot use")
        : Client.RetryAsync(
            async token =>
            {
                // Applications also use durable queues for a single job, and delete them themselves.
                WatchedTopics.Add(Client, broker, queue.Topic);
                return broker.FindTopic(queue.Topic) is not var (id, _)
                    || await Client.TryFollowTopicAsync(queue.Topic, id, token)
                    ? true
                    : throw new ClusterLogException(ErrorCode.MetadataNotAvailable, $"Topic '{queue.Topic}' has not reached every broker.");
            },
            cancellationToken);

    /// <summary>Repeats a read of the local metadata and a conditional update while another client wins the race.</summary>
    public Task UpdateAsync(Func<CancellationToken, Task> update, CancellationToken cancellationToken) =>
        Client.RetryAsync(
            async token =>
            {
                try
                {
                    await update(token);
                    return true;
                }
                catch (ClusterLogException error)
                    when (error.Code is ErrorCode.CatalogConflict or ErrorCode.SubscriptionAlreadyExists)
                {
                    throw new ClusterLogException(error.Code, error.Message, error) { IsTransient = true };
                }
            },
            cancellationToken);

    /// <summary>Waits for a condition on the local metadata.</summary>
    public async Task UntilAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        for (var version = broker.Version; !condition(); version = broker.Version)
        {
            await broker.WaitForChangeAsync(version, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        }
    }
}
