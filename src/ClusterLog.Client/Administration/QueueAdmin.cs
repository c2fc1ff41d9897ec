using ClusterLog.Client.Administration;
using ClusterLog.Client.Managing;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Client;

/// <summary>Manages queues: a topic and a subscription of one name. All methods but creation accept any subscription. Thread safe.</summary>
public sealed class QueueAdmin
{
    private readonly ClusterAccess _access;
    private readonly Admin _admin;

    internal QueueAdmin(ClusterAccess access, Admin admin) => (_access, _admin) = (access, admin);

    /// <summary>Creates the subscription, and the topic unless it exists, in one commit.</summary>
    /// <exception cref="ClusterLogException"><see cref="ErrorCode.SubscriptionAlreadyExists"/>, or an error of topic creation.</exception>
    public Task CreateAsync(string name, QueueOptions? options = null, CancellationToken cancellationToken = default) =>
        SendCreateAsync(name, NewId(), options ?? new(), ownerTimeoutMs: 0, cancellationToken);

    /// <summary>Creates a queue under any name, as AMQP can. Other methods take its stored name.</summary>
    /// <exception cref="ArgumentException">The name or the virtual host is empty or too long.</exception>
    public Task CreateAsync(QueueName name, QueueOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        options ??= new();
        var stored = QueueName.Resolve(name.Name, name.VirtualHost);
        CatalogEntry[] entries = [.. options.Entries, .. QueueNameEntry.For(name)];
        return CreateAsync(stored, options with { Entries = entries }, cancellationToken);
    }

    /// <summary>
    /// Lists the subscriptions that the caller may describe, ordered by virtual host and name. Those that ClusterLog
    /// creates for dead letters and SNS endpoints are left out.
    /// </summary>
    public Task<IReadOnlyList<QueueSummary>> ListAsync(CancellationToken cancellationToken = default) =>
        QueueCollector.CollectAsync(_admin, cancellationToken);

    /// <summary>Gets one item of <see cref="ListAsync"/>.</summary>
    internal Task<QueueSummary> DescribeAsync(string name, CancellationToken cancellationToken) =>
        QueueCollector.DescribeAsync(_admin, name, cancellationToken);

    /// <summary>Lists the given names of the queues whose stored names have a hash, by stored name.</summary>
    internal Task<IReadOnlyDictionary<string, QueueName>> ListNamesAsync(CancellationToken cancellationToken) =>
        QueueCollector.CollectNamesAsync(_admin.Catalog, cancellationToken);

    /// <summary>Creates a queue that is deleted when the result is disposed, or after <see cref="QueueOptions.OwnerTimeout"/> without this client.</summary>
    public async Task<QueueAttachment> CreateTemporaryAsync(string name, QueueOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new();
        var (id, timeoutMs) = (NewId(), (int)Math.Clamp(options.OwnerTimeout.TotalMilliseconds, 1, int.MaxValue));
        var created = await SendCreateAsync(name, id, options, timeoutMs, cancellationToken).ConfigureAwait(false);
        return new QueueAttachment(_access, new(name, created.QueueId, id, AttachmentRole.Owner, timeoutMs, _access.BrokerTimeoutMs));
    }

    /// <summary>Deletes the subscription, and the topic if it was created with it and has no other subscription.</summary>
    public Task DeleteAsync(string name, CancellationToken cancellationToken = default) =>
        DeleteIfAsync(name, isUnused: false, isEmpty: false, cancellationToken);

    /// <summary>For gateways: fails with QueueInUse unless the conditions hold at the moment of the deletion.</summary>
    internal Task DeleteIfAsync(string name, bool isUnused, bool isEmpty, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var request = new DeleteSubscriptionRequest(name, _access.BrokerTimeoutMs)
        {
            WithTopic = true,
            IfUnused = isUnused,
            IfEmpty = isEmpty,
        };
        return _admin.ChangeAsync(
            token => _access.CallAnyOnceAsync<DeleteSubscriptionRequest, DeleteSubscriptionResponse>(request, token),
            ErrorCode.UnknownSubscription,
            cancellationToken);
    }

    /// <summary>Registers a consumer until the result is disposed. Receiving does not require this, and is not restricted by it.</summary>
    /// <exception cref="ClusterLogException"><see cref="ErrorCode.QueueInUse"/>: there is another consumer, and one of them is exclusive.</exception>
    public Task<QueueAttachment> AttachAsync(
        string name, bool isExclusive = false, CancellationToken cancellationToken = default) =>
        AttachInSessionAsync(name, isExclusive, session: 0, priority: 0, cancellationToken);

    /// <summary>For gateways: registers a consumer that also ends with a broker session.</summary>
    internal async Task<QueueAttachment> AttachInSessionAsync(
        string name, bool isExclusive, long session, int priority, CancellationToken cancellationToken)
    {
        var role = isExclusive ? AttachmentRole.ExclusiveConsumer : AttachmentRole.Consumer;
        var request = new AttachQueueRequest(
            name, 0, NewId(), role, QueueAttachment.TimeoutMsDefault, _access.BrokerTimeoutMs)
        {
            Session = session,
            Priority = priority,
        };
        var attached = await QueueAttachment.SendAsync(_access, request, cancellationToken).ConfigureAwait(false);
        return new QueueAttachment(_access, request with { QueueId = attached.QueueId });
    }

    /// <summary>Resets the queue's idle timer; see <see cref="SubscriptionSetting.IdleTimeout"/>.</summary>
    public Task TouchAsync(string name, CancellationToken cancellationToken = default) =>
        QueueAttachment.SendAsync(_access, new(name, 0, 0, AttachmentRole.None, 0, _access.BrokerTimeoutMs), cancellationToken);

    /// <summary>Counts the unfinished records. The leaders first apply filters, delays, expiry and length limits, for up to 2 seconds.</summary>
    public Task<QueueDepth> CountAsync(string name, CancellationToken cancellationToken = default) =>
        new QueueCounter(_access).CountAsync(name, cancellationToken);

    /// <summary>Drops all records that no worker holds, for this subscription only, and returns their number.</summary>
    public Task<long> PurgeAsync(string name, CancellationToken cancellationToken = default) =>
        new QueueCounter(_access).PurgeAsync(name, cancellationToken);

    private static long NewId() => SecurityChange.NewId() & long.MaxValue;

    private Task<CreateQueueResponse> SendCreateAsync(string name, long id, QueueOptions options, int ownerTimeoutMs, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        CatalogChange[] changes = [.. options.Entries.Select(static entry => CatalogChange.Put(entry))];
        var request = new CreateQueueRequest(
            name, id, options.Partitions, options.Replicas,
            [.. options.TopicConfig], [.. options.Settings], changes, ownerTimeoutMs, _access.BrokerTimeoutMs)
        {
            OwnerSession = options.OwnerSession,
        };
        return _access.RetryAsync(
            token => _access.CallAnyOnceAsync<CreateQueueRequest, CreateQueueResponse>(request, token, changedTopic: name), cancellationToken);
    }
}
