using ClusterLog.Client.Managing;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <summary>
/// Manages topics, consumer groups and brokers, and reports the cluster's state. Every call retries transient errors,
/// on other brokers if necessary, until the client's request timeout expires. Thread safe.
/// </summary>
public sealed partial class Admin
{
    private readonly ClusterAccess _access;
    private readonly OffsetLookup _lookup;
    private readonly TopicDescriber _topics;

    internal Admin(ClusterAccess access)
    {
        _access = access;
        _lookup = new OffsetLookup(access);
        _topics = new TopicDescriber(access);
        Security = new SecurityAdmin(access);
        Catalog = new CatalogAdmin(access);
        Queues = new QueueAdmin(access, this);
        Transactions = new TransactionAdmin(access);
    }

    /// <summary>Manages push delivery to HTTP endpoints.</summary>
    public PushAdmin Push => new(Catalog);

    /// <summary>Manages AMQP exchanges and bindings, and SNS topics and subscriptions.</summary>
    public RouteAdmin Routes => new(this);

    /// <summary>Manages users, roles, ACLs and quotas.</summary>
    public SecurityAdmin Security { get; }

    /// <summary>Lists and closes client connections.</summary>
    public ConnectionAdmin Connections => new(_access);

    /// <summary>Manages tenants and shows their usage.</summary>
    public TenantAdmin Tenants => new(_access);

    /// <summary>Manages links, which copy topics from another cluster.</summary>
    public LinkAdmin Links => new(_access);

    /// <summary>The schema registry.</summary>
    public SchemaAdmin Schemas => new(_access);

    /// <summary>Small replicated definitions, such as exchanges and bindings.</summary>
    public CatalogAdmin Catalog { get; }

    /// <summary>Creates, counts, purges and deletes queues, including temporary ones.</summary>
    public QueueAdmin Queues { get; }

    /// <summary>Lists and manages named consumers and their pending records.</summary>
    public PendingAdmin Pending => new(_access);

    /// <summary>Lists and aborts transactions.</summary>
    public TransactionAdmin Transactions { get; }

    internal ClusterAccess Access => _access;

    /// <summary>Creates a topic and completes when each partition has a leader.</summary>
    /// <param name="name">The topic's name.</param>
    /// <param name="partitions">The number of partitions; 0 for the cluster's default.</param>
    /// <param name="replicas">The replication factor; 0 for the cluster's default.</param>
    /// <param name="cancellationToken">Cancels the wait; the topic may still be created.</param>
    public Task<TopicDescription> CreateTopicAsync(
        string name, int partitions = 0, int replicas = 0, CancellationToken cancellationToken = default) =>
        CreateTopicAsync(
            name, new CreateTopicOptions { Partitions = partitions, Replicas = replicas }, cancellationToken);

    /// <summary>Creates a topic and completes when each partition has a leader.</summary>
    /// <param name="name">The topic's name.</param>
    /// <param name="options">The partition count, replication factor and settings.</param>
    /// <param name="cancellationToken">Cancels the wait; the topic may still be created.</param>
    public async Task<TopicDescription> CreateTopicAsync(
        string name, CreateTopicOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(options);
        var request = new CreateTopicRequest(name, options.Partitions, options.Replicas, _access.BrokerTimeoutMs)
        {
            Config = Ordered(options.Config),
        };
        var created = new CreateTopicResponse(options.Partitions, options.Replicas);
        await ChangeAsync(
            async token => created = await _access
                .CallAnyOnceAsync<CreateTopicRequest, CreateTopicResponse>(request, token, changedTopic: name)
                .ConfigureAwait(false),
            ErrorCode.TopicAlreadyExists,
            cancellationToken).ConfigureAwait(false);
        try
        {
            return await RetryWhileUnknownAsync(name, cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.AccessDenied)
        {
            var partitions = Enumerable.Range(0, created.Partitions)
                .Select(static number => new PartitionDescription(number, null, 0, [], null, null));
            return new(name, created.Replicas, [.. partitions]);
        }
        catch (ClusterLogException error)
        {
            throw new ClusterLogException(error.Code, $"Topic '{name}' was created, but cannot be described: {error.Message}", error)
            {
                IsTransient = error.IsTransient,
                IsOutcomeUnknown = true,
            };
        }
    }

    /// <summary>
    /// Changes the given settings of a topic, which may be in use, and returns all of its settings after the change.
    /// Other settings keep their values.
    /// </summary>
    /// <param name="name">The topic's name.</param>
    /// <param name="config">
    /// New values by name, such as <c>7d</c> for <see cref="TopicSetting.RetentionTime"/>, or <c>default</c> to reset
    /// one. An unknown, invalid or immutable setting fails with <see cref="ErrorCode.InvalidArgument"/> from the
    /// brokers, and nothing is changed.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait; the settings may still be changed.</param>
    public async Task<IReadOnlyList<KeyValuePair<string, string>>> AlterTopicAsync(
        string name, IReadOnlyDictionary<string, string> config, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(config);
        var request = new AlterTopicRequest(name, _access.BrokerTimeoutMs, Ordered(config));
        var call = new PinnedTopicCall<AlterTopicRequest, AlterTopicResponse>(_access, name, id => request with { TopicId = id });
        var response = await _access.RetryAsync(call.AttemptAsync, cancellationToken).ConfigureAwait(false);
        return response.Config;
    }

    /// <summary>Deletes a topic and its records.</summary>
    public Task DeleteTopicAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var call = new PinnedTopicCall<DeleteTopicRequest, DeleteTopicResponse>(
            _access, name, id => new(name, _access.BrokerTimeoutMs) { TopicId = id });
        return ChangeAsync(call.AttemptAsync, ErrorCode.UnknownTopic, cancellationToken);
    }

    /// <summary>Gets a topic's partitions, with their leaders, replicas and offset ranges.</summary>
    public Task<TopicDescription> DescribeTopicAsync(string name, CancellationToken cancellationToken = default) =>
        _topics.DescribeAsync(name, cancellationToken);

    /// <summary>Lists all topics, ordered by name.</summary>
    public async Task<IReadOnlyList<TopicSummary>> ListTopicsAsync(CancellationToken cancellationToken = default)
    {
        var response = await _access.RetryAsync(
            token => _access.CallAnyOnceAsync<MetadataRequest, MetadataResponse>(new MetadataRequest(null), token),
            cancellationToken).ConfigureAwait(false);
        return
        [
            .. response.Topics.OrderBy(topic => topic.Name, StringComparer.Ordinal).Select(topic => new TopicSummary(
                topic.Name,
                topic.Partitions.Count,
                topic.ReplicaCount,
                topic.Partitions.Count(partition => partition.LeaderId == 0))
            {
                MirrorLink = topic.MirrorLink.Length > 0 ? topic.MirrorLink : null,
            }),
        ];
    }

    /// <summary>
    /// Returns the topics with their record counts and sizes. Leaders answer without confirming their leadership, so
    /// the figures can be slightly stale. They stay null if the leaders do not answer within 5 seconds.
    /// </summary>
    /// <param name="topics">Some or all of the result of <see cref="ListTopicsAsync"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<IReadOnlyList<TopicSummary>> MeasureTopicsAsync(
        IReadOnlyList<TopicSummary> topics, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(topics);
        return topics.Count == 0
            ? Task.FromResult(topics)
            : TopicMeter.MeasureAsync(_access, topics, cancellationToken);
    }

    /// <summary>
    /// Resolves a position to an offset in each partition of a topic, ordered by partition. The offset is null if the
    /// partition has no record at or after the given time, or the given offset is outside its range.
    /// </summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.OffsetOutOfRange"/>: the offset is out of range in every partition.
    /// </exception>
    public async Task<IReadOnlyList<PartitionOffset>> ListOffsetsAsync(
        string topic, StartPosition position, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(topic);
        var partitions = (await _access.Metadata.GetCurrentTopicAsync(topic, cancellationToken).ConfigureAwait(false)).Partitions;
        int[] numbers = [.. partitions.Select(partition => partition.Partition)];
        if (position.Kind == StartPositionKind.Offset)
        {
            return await _access.RetryAsync(
                token => OffsetRanges.LocateAsync(_lookup, topic, numbers, position.Value, token), cancellationToken)
                .ConfigureAwait(false);
        }

        var found = await _access.RetryAsync(
            token => _lookup.FindAsync(topic, numbers, OffsetLookup.ToTimestamp(position), token), cancellationToken)
            .ConfigureAwait(false);
        return [.. numbers.Select(number => ToPartitionOffset(found[number], position))];
    }

    /// <summary>
    /// Queries every broker and combines the responses. Brokers that do not respond are reported as unreachable; the
    /// call fails only if none responds.
    /// </summary>
    public Task<ClusterStatus> GetClusterStatusAsync(CancellationToken cancellationToken = default) =>
        _access.RetryAsync(token => StatusCollector.CollectAsync(_access, token), cancellationToken);

    private static KeyValuePair<string, string>[] Ordered(IReadOnlyDictionary<string, string> config) =>
        [.. config.OrderBy(setting => setting.Key, StringComparer.Ordinal)];

    private static PartitionOffset ToPartitionOffset(ListedOffset found, StartPosition position) => new(
        new TopicPartition(found.Topic, found.Partition),
        found.Offset < 0 ? null : new Offset(found.Offset),
        position.Kind == StartPositionKind.Timestamp && found is { Offset: >= 0, Timestamp: >= 0 }
            ? DateTimeOffset.FromUnixTimeMilliseconds(found.Timestamp)
            : null);

    private Task ChangeAsync<TRequest, TResponse>(
        TRequest request, ErrorCode madeAlready, CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse> =>
        ChangeAsync(
            token => _access.CallAnyOnceAsync<TRequest, TResponse>(request, token), madeAlready, cancellationToken);

    /// <summary>
    /// Makes a change until it is made. When no answer came to an attempt, a later one may find the change made
    /// already: that is success then, and an error otherwise.
    /// </summary>
    internal async Task ChangeAsync(
        Func<CancellationToken, Task> attempt, ErrorCode madeAlready, CancellationToken cancellationToken)
    {
        var mayBeMade = false;
        await _access.RetryAsync(
            async token =>
            {
                try
                {
                    await attempt(token).ConfigureAwait(false);
                }
                catch (ClusterLogException error) when (error.Code == madeAlready && mayBeMade)
                {
                    return true;
                }
                catch (ClusterLogException error) when (error.IsOutcomeUnknown)
                {
                    mayBeMade = true;
                    throw;
                }

                return true;
            },
            cancellationToken).ConfigureAwait(false);
    }

    // The broker that is asked may not have heard of the new topic yet.
    private Task<TopicDescription> RetryWhileUnknownAsync(string name, CancellationToken cancellationToken) =>
        _access.RetryAsync(
            async token =>
            {
                try
                {
                    var described = await _topics.DescribeOnceAsync(name, isNew: true, token).ConfigureAwait(false);
                    if (TopicIds.Differ(described.Id, _access.Metadata.Current.FindTopicId(name)))
                    {
                        await _access.Metadata.RefreshAsync().WaitAsync(token).ConfigureAwait(false);
                        throw new ClusterLogException(ErrorCode.TopicIdMismatch, $"Topic '{name}' was created, but a broker still reports the earlier one.");
                    }

                    return described;
                }
                catch (ClusterLogException error) when (error.Code == ErrorCode.UnknownTopic)
                {
                    throw new ClusterLogException(error.Code, error.Message, error) { IsTransient = true };
                }
            },
            cancellationToken);
}
