using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Consuming;
using ClusterLog.Client.Getting;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Requests;

namespace ClusterLog.Client;

/// <summary>
/// A client for a cluster. Create one per application. It connects on first use, keeps one connection per broker and
/// reconnects automatically. Thread safe.
/// </summary>
public sealed partial class ClusterLogClient : IClusterLogClient
{
    private readonly ClusterAccess _access;
    private readonly Requester _requester;

    /// <summary>Creates a client without connecting.</summary>
    public ClusterLogClient(ClusterLogClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        Options = options.Copy();
        _access = new ClusterAccess(Options);
        _requester = new Requester(_access);
        _logWatcher = new(_access);
        Admin = new Admin(_access);
        Channels = new ChannelClient(_access);
        Routes = new RoutePublisher(_access);
    }

    /// <summary>The client's options.</summary>
    public ClusterLogClientOptions Options { get; }

    /// <summary>The admin API, for managing topics and inspecting the cluster.</summary>
    public Admin Admin { get; }

    /// <summary>Publishes and subscribes to broadcast messages that are not stored.</summary>
    public ChannelClient Channels { get; }

    /// <summary>Publishes through exchanges and SNS topics.</summary>
    public RoutePublisher Routes { get; }

    internal ClusterAccess Access => _access;

    /// <summary>Creates a producer. Dispose it before the client.</summary>
    public Producer CreateProducer(ProducerOptions? options = null) => Producer.Create(_access, options);

    /// <summary>Creates a transactional producer. Dispose it before the client.</summary>
    /// <param name="transactionalId">1 to 255 bytes. Keep it across restarts, and give each running instance its own.</param>
    /// <param name="options">The producer's options.</param>
    public TransactionalProducer CreateTransactionalProducer(string transactionalId, TransactionalProducerOptions? options = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(transactionalId);
        options ??= new TransactionalProducerOptions();
        options.Validate();
        return new TransactionalProducer(_access, transactionalId, options with { Producer = options.Producer.Copy() });
    }

    /// <summary>
    /// Reads a topic's partitions, returning each record once and in offset order within its partition. Continues
    /// across leader changes and broker restarts. Reading starts on enumeration, and each enumeration is independent.
    /// In a grown topic, a partition's records follow those that its parents held when it was added.
    /// </summary>
    /// <param name="options">The topic, partitions, start position and stop condition.</param>
    /// <param name="cancellationToken">Cancels the enumeration with <see cref="OperationCanceledException"/>.</param>
    public IAsyncEnumerable<ConsumedRecord> ConsumeAsync(
        ConsumeOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        return new TopicStream(_access, options).ReadAsync(cancellationToken);
    }

    /// <summary>
    /// Tails topics from their current end, for live monitoring where missing records is acceptable. There is no group,
    /// no offsets are committed, and each caller gets every record. Topics and partitions created later are read from
    /// their first record. Reading starts on enumeration, and each enumeration is independent.
    /// </summary>
    /// <param name="topics">
    /// The topic names, which need not exist yet. <c>*</c> matches any characters, as in <c>orders.*</c>.
    /// </param>
    /// <param name="cancellationToken">Cancels the enumeration with <see cref="OperationCanceledException"/>.</param>
    public IAsyncEnumerable<ConsumedRecord> SubscribeAsync(
        IReadOnlyList<string> topics, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(topics);
        if (topics.Count == 0 || topics.Any(string.IsNullOrEmpty))
        {
            throw new ArgumentException("Specify at least one topic. Topic names must not be empty.", nameof(topics));
        }

        return new LiveStream(_access, topics).ReadAsync(cancellationToken);
    }

    /// <summary>
    /// Joins a consumer group, whose members share the partitions of its topics. Returns immediately and joins in the
    /// background; join errors are thrown when records are read. Dispose the consumer before the client.
    /// </summary>
    /// <param name="options">The group, the topics, and when offsets are committed.</param>
    public GroupConsumer JoinGroup(GroupConsumerOptions options) => GroupConsumer.Join(_access, options);

    /// <summary>
    /// Joins a consumer group and passes each record to a handler until cancelled. On cancellation, finishes the
    /// records in progress, commits, leaves the group and completes. Each record is handled at least once, and its
    /// offset is committed afterwards.
    /// </summary>
    /// <remarks>
    /// The short form of <see cref="JoinGroup"/> and
    /// <see cref="GroupConsumer.ConsumeAsync(Func{ConsumedRecord, CancellationToken, Task}, HandlerOptions, CancellationToken)"/>, which
    /// have more settings.
    /// </remarks>
    /// <param name="group">The group's name.</param>
    /// <param name="topics">
    /// The topic names. For a pattern, use <see cref="GroupConsumerOptions.TopicPattern"/>.
    /// </param>
    /// <param name="handler">Processes a record. Its token is cancelled when it should abandon the record.</param>
    /// <param name="options">The concurrency and failure handling; default one handler per partition.</param>
    /// <param name="cancellationToken">Requests a graceful stop: the call completes without throwing.</param>
    /// <exception cref="HandlerFailedException">The handler failed permanently on a record.</exception>
    /// <exception cref="ClusterLogException">
    /// The group cannot be joined, or records were deleted before it read them.
    /// </exception>
    public async Task ConsumeAsync(
        string group,
        IReadOnlyList<string> topics,
        Func<ConsumedRecord, CancellationToken, Task> handler,
        HandlerOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        var consumer = JoinGroup(new GroupConsumerOptions { Group = group, Topics = topics });
        await using var disposal = consumer.ConfigureAwait(false);
        await consumer.ConsumeAsync(handler, options, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Gets the latest record for a key in a compacted topic, reflecting all writes acknowledged before the call.
    /// Returns null if the key has no record or its latest record is a tombstone. Looks in the partition that producers
    /// choose for the key by default.
    /// </summary>
    /// <param name="topic">The topic, which was created with <c>cleanup=compact</c> or <c>compact,delete</c>.</param>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ClusterLogException">
    /// The topic does not exist or is not compacted, or the request timed out.
    /// </exception>
    public Task<ConsumedRecord?> GetAsync(
        string topic, ReadOnlyMemory<byte> key, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(topic);
        return new KeyLookup(_access).GetAsync(topic, key, cancellationToken);
    }

    /// <summary>Closes all connections. Dispose producers first.</summary>
    public async ValueTask DisposeAsync()
    {
        await _access.DisposeAsync().ConfigureAwait(false);
        await _requester.DisposeAsync().ConfigureAwait(false);
    }

    IProducer IClusterLogClient.CreateProducer(ProducerOptions? options) => CreateProducer(options);

    IGroupConsumer IClusterLogClient.JoinGroup(GroupConsumerOptions options) => JoinGroup(options);

    IWorker IClusterLogClient.OpenWorker(string subscription, WorkerOptions? options) => OpenWorker(subscription, options);
}
