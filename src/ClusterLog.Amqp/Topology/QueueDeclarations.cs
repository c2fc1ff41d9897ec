using System.Security.Cryptography;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Policies;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Gateways;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Topology;

/// <summary>Declares, finds and deletes queues for one connection, and owns its exclusive queues. One call at a time.</summary>
internal sealed class QueueDeclarations(VirtualHost host) : IAsyncDisposable
{
    private static readonly TimeSpan RecordNameWaitMax = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, QueueAttachment> _owned = [];

    public StreamReaders Streams { get; } = new(host);

    /// <summary>Whether the connection has declared an exclusive queue.</summary>
    public bool OwnsAny => _owned.Count > 0;

    public static string NewName(string prefix) => prefix + RandomNumberGenerator.GetHexString(24, lowercase: true);

    public Queue Get(string name) => Find(name) ?? throw host.NotFound("queue", name);

    /// <summary>Fails for another connection's exclusive queue.</summary>
    public Queue? Find(string name)
    {
        var resource = host.ResourceOf(name);
        host.Authorize("AmqpQueue", resource, AclOperation.Describe, AclResourceType.Subscription);
        return host.Broker.Catalog.OwnerOf(resource) is { } owner && owner != _owned.GetValueOrDefault(name)?.Id
            ? throw new AmqpException(ReplyCode.ResourceLocked, $"cannot obtain exclusive access to locked {host.Describe("queue", name)}")
            : host.FindQueue(name);
    }

    public Task DeclareAsync(string name, QueueDefinition definition, CancellationToken cancellationToken) => host.UpdateAsync(
        token =>
        {
            if (Find(name) is not { } queue)
            {
                return CreateWithinClusterAsync(name, ForNewQueue(definition), token);
            }

            if (definition.Exclusive != queue.Definition.Exclusive)
            {
                throw new AmqpException(
                    ReplyCode.ResourceLocked,
                    $"cannot obtain exclusive access to locked {host.Describe("queue", name)}. "
                    + "The exclusive flag differs.");
            }

            var current = ReferenceEquals(queue.Definition, QueueDefinition.Native)
                ? queue.Definition with { Durable = definition.Durable }
                : queue.Definition;
            QueueArguments.RequireEquivalent(host.Describe("queue", name), definition, current, HideNames);
            host.Ignored.OfQueue(name, definition, current);
            return RecordNameAsync(name, token);
        },
        cancellationToken);

    /// <summary>Checks the rights that the steps of a declaration need, without changing anything.</summary>
    public void AuthorizeCreation(string action, string name, QueueDefinition definition)
    {
        AuthorizeQueue(action, host.ResourceOf(name));
        if (ForNewQueue(definition).NeedsDeadLetterBuffer)
        {
            AuthorizeQueue(action, QueueRequests.NewBufferName(host, name));
            if (!string.IsNullOrEmpty(definition.DeadLetterExchange))
            {
                host.Authorize(action, host.ResourceOf(definition.DeadLetterExchange), AclOperation.Write);
            }
        }
    }

    /// <summary>Counts ready messages. Like any use, this restarts <c>x-expires</c>.</summary>
    public async Task<int> CountAsync(Queue queue, CancellationToken cancellationToken) =>
        int.CreateSaturating((await CountByStateAsync(queue, cancellationToken)).Ready);

    private async Task<QueueDepth> CountByStateAsync(Queue queue, CancellationToken cancellationToken)
    {
        await (queue.Definition.Expires is null ? Task.CompletedTask : host.Admin.Queues.TouchAsync(queue.Subscription, cancellationToken));
        await host.ResolveAsync(queue, cancellationToken);
        return await host.Admin.Queues.CountAsync(queue.Subscription, cancellationToken);
    }

    /// <summary>Returns the number of deleted messages. A missing queue is no error.</summary>
    public async Task<int> DeleteAsync(string name, bool ifUnused, bool ifEmpty, CancellationToken cancellationToken)
    {
        if (Find(name) is not { } queue)
        {
            return 0;
        }

        if (!ResourceOwner.IsAmqp(host.Broker.Catalog, queue.Subscription) && host.Exists(queue))
        {
            host.Authorize("AmqpQueue", queue.Subscription, AclOperation.Delete, AclResourceType.Subscription);
            host.Authorize("AmqpQueue", queue.Subscription, AclOperation.Delete);
            throw AmqpException.Precondition(ResourceOwner.DescribeForeign("queue", name));
        }

        try
        {
            var counts = await CountByStateAsync(queue, cancellationToken);
            var count = int.CreateSaturating(counts.Ready + counts.Delayed + counts.Retrying);
            if ((ifEmpty && count > 0) || (ifUnused && Streams.CountConsumers(queue) > 0))
            {
                throw AmqpException.Precondition($"{host.Describe("queue", name)} {(ifEmpty && count > 0 ? "not empty" : "in use")}");
            }

            await host.Admin.Queues.DeleteIfAsync(queue.Subscription, ifUnused, ifEmpty, cancellationToken);
            return count;
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.QueueInUse)
        {
            var isUsed = ifUnused && (!ifEmpty || Streams.CountConsumers(queue) > 0);
            throw AmqpException.Precondition($"{host.Describe("queue", name)} {(isUsed ? "in use" : "not empty")}");
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.UnknownSubscription or ErrorCode.UnknownTopic)
        {
            return 0;
        }
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_owned.Values.Select(static owner => owner.DisposeAsync().AsTask()));

    /// <summary>Replaces the dead-letter names that the caller may not see.</summary>
    public QueueDefinition HideNames(QueueDefinition queue) => queue switch
    {
        { DeadLetterExchange: [_, ..] exchange } when !host.Names.ShowsTopic(host.ResourceOf(exchange)) =>
            queue with { DeadLetterExchange = NameFilter.Hidden },
        { DeadLetterExchange: "", DeadLetterRoutingKey: [_, ..] key } when !host.Names.ShowsQueue(host.ResourceOf(key))
            => queue with { DeadLetterRoutingKey = NameFilter.Hidden },
        _ => queue,
    };

    private void AuthorizeQueue(string action, string resource)
    {
        host.Authorize(action, resource, AclOperation.Create, AclResourceType.Subscription);
        host.Authorize(action, resource, AclOperation.Read);
        if (host.Broker.FindTopic(resource) is null
            && !host.Broker.Allows(host.Lease.Caller, AclResourceType.Cluster, SecurityNames.Any, AclOperation.Create))
        {
            host.Authorize(action, resource, AclOperation.Create);
        }
    }

    /// <summary>Checks the feature level, and adds the server's defaults.</summary>
    public QueueDefinition ForNewQueue(QueueDefinition definition) => definition.Type switch
    {
        QueueDefinition.Stream when !host.Broker.HasCompatibility => throw AmqpException.Precondition(
            "invalid arg 'x-queue-type': streams need feature level 24; upgrade all brokers first"),
        QueueDefinition.Quorum when host.Broker.DefaultDeliveryLimit is { } limit =>
            (definition with { DefaultDeliveryLimit = limit }).WithPolicy([]),
        _ => definition,
    };

    /// <summary>As in RabbitMQ, a group size above the number of brokers means all of them.</summary>
    private async Task CreateWithinClusterAsync(
        string name, QueueDefinition definition, CancellationToken cancellationToken)
    {
        for (var replicas = definition.Replicas; ; replicas--)
        {
            try
            {
                await CreateAsync(name, definition with { Replicas = replicas }, cancellationToken);
                host.Ignored.OfQueue(name, definition);
                return;
            }
            catch (ClusterLogException error) when (error.Code == ErrorCode.InvalidReplicaCount && replicas > 1)
            {
                // Only the controller knows how many brokers can take a replica.
            }
        }
    }

    private async Task CreateAsync(string name, QueueDefinition definition, CancellationToken cancellationToken)
    {
        if (!definition.NeedsDeadLetterBuffer)
        {
            await CreateQueueAsync(name, definition, cancellationToken);
            return;
        }

        // A refusal of the queue must not leave its buffer behind. The first check names the queue, not the buffer.
        AuthorizeQueue("AmqpQueue", host.ResourceOf(name));
        await host.Admin.PreviewAsync(QueueRequests.StepsOf(host, name, definition), cancellationToken);
        var buffer = await CreateDeadLetterBufferAsync(name, definition, cancellationToken);
        try
        {
            await CreateQueueAsync(name, definition with { DeadLetterBuffer = buffer }, cancellationToken);
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.TenantLimitExceeded or ErrorCode.TooManyTopics)
        {
            await DeleteUnusedBufferAsync(buffer, cancellationToken);
            throw;
        }
    }

    /// <summary>Frees the room at once, so that a smaller declaration fits.</summary>
    private async Task DeleteUnusedBufferAsync(string buffer, CancellationToken cancellationToken)
    {
        try
        {
            await host.Admin.Queues.DeleteAsync(buffer, cancellationToken);
        }
        catch (ClusterLogException)
        {
            // The caller may lack Delete. Brokers remove an unused buffer later, and the limit is the error to report.
        }
    }

    private async Task CreateQueueAsync(string name, QueueDefinition definition, CancellationToken cancellationToken)
    {
        var resource = host.ResourceOf(name);
        var options = QueueRequests.ForQueue(host, name, definition);
        if (definition.Exclusive)
        {
            foreach (var (deleted, owner) in _owned.Where(pair => host.FindQueue(pair.Key) is null).ToList())
            {
                _owned.Remove(deleted);
                await owner.DisposeAsync();
            }

            options = options with { OwnerSession = await host.Session.JoinAsync() };
            _owned[name] = await host.Admin.Queues.CreateTemporaryAsync(resource, options, cancellationToken);
        }
        else
        {
            await host.Admin.Queues.CreateAsync(resource, options, cancellationToken);
        }

        await host.UntilAsync(() => host.FindQueue(name) is not null, cancellationToken);
        await host.WaitForPoliciesAsync(QueueDefinition.KeyOf(resource), cancellationToken);
    }

    /// <summary>Release 0.2.0 kept only the hash of a name, so a redeclaration records it if the caller may.</summary>
    private async Task RecordNameAsync(string name, CancellationToken cancellationToken)
    {
        var broker = host.Broker;
        if (QueueNameEntry.For(new(name, host.Name)) is not [var entry]
            || broker.Catalog.Find(entry.Key) is not null
            || !broker.Allows(host.Lease.Caller, entry.Key.Type, entry.Key.Resource, AclOperation.Create))
        {
            return;
        }

        using var timeout = new CancellationTokenSource(RecordNameWaitMax, broker.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await host.Admin.Catalog.ChangeAsync([CatalogChange.Put(entry, CatalogChange.Absent)], either.Token);
        }
        catch (Exception error) when (error is ClusterLogException or OperationCanceledException)
        {
            // The declaration is valid without the entry, and the next one tries again.
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>The name is unique, because the buffer of a deleted queue lives on until it is empty.</summary>
    public async Task<string> CreateDeadLetterBufferAsync(
        string name, QueueDefinition definition, CancellationToken cancellationToken)
    {
        if (definition.DeadLetterExchange is { Length: > 0 } exchange)
        {
            host.Authorize("AmqpQueue", host.ResourceOf(exchange), AclOperation.Write);
        }

        var buffer = QueueRequests.NewBufferName(host, name);
        var options = QueueRequests.ForBuffer(host, name, definition, buffer);
        await host.Admin.Queues.CreateAsync(buffer, options, cancellationToken);
        WatchedTopics.Add(host.Client, host.Broker, buffer);
        return buffer;
    }
}
