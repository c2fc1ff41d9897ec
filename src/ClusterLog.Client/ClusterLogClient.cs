using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Consuming;
using ClusterLog.Client.Getting;
using ClusterLog.Client.Requests;

namespace ClusterLog.Client;

/// <summary>
/// A client of a cluster: one per application. Connects when it is first used, to each broker once, and again whenever
/// a connection breaks. Thread safe.
/// </summary>
public sealed partial class ClusterLogClient : IClusterLogClient
{
    private readonly ClusterAccess _access;
    private readonly Requester _requester;

    /// <summary>Makes a client; nothing is connected yet.</summary>
    public ClusterLogClient(ClusterLogClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        Options = options.Copy();
        _access = new ClusterAccess(Options);
        _requester = new Requester(_access);
        Admin = new Admin(_access);
    }

    /// <summary>The settings.</summary>
    public ClusterLogClientOptions Options { get; }

    /// <summary>Topics and the state of the cluster.</summary>
    public Admin Admin { get; }

    internal ClusterAccess Access => _access;

    /// <summary>Makes a producer, which the caller disposes before the client.</summary>
    public Producer CreateProducer(ProducerOptions? options = null)
    {
        options ??= new ProducerOptions();
        options.Validate();
        return new Producer(_access, options.Copy());
    }

    /// <summary>Makes a producer of transactions, which the caller disposes before the client.</summary>
    /// <param name="transactionalId">1 to 255 bytes. Keep it across restarts, and give each running instance its own.</param>
    /// <param name="options">The settings.</param>
    public TransactionalProducer CreateTransactionalProducer(string transactionalId, TransactionalProducerOptions? options = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(transactionalId);
        options ??= new TransactionalProducerOptions();
        options.Validate();
        return new TransactionalProducer(this, transactionalId, options with { Producer = options.Producer.Copy() });
    }

    /// <summary>
    /// Reads records of a topic's partitions: of each in the order of offsets, every record once. Goes on through
    /// changes of leaders and restarts of brokers. Begins when it is enumerated; each enumeration reads on its own.
    /// </summary>
    /// <param name="options">What to read, from where, until when.</param>
    /// <param name="cancellationToken">Ends the enumeration with <see cref="OperationCanceledException"/>.</param>
    public IAsyncEnumerable<ConsumedRecord> ConsumeAsync(
        ConsumeOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        return new TopicStream(_access, options).ReadAsync(cancellationToken);
    }

    /// <summary>
    /// Reads what comes to topics from now on, for whoever wants to watch and not to miss nothing: there is no group, nothing is
    /// committed, and each caller gets every record. Topics and partitions that are created meanwhile are read from their first record
    /// on. Begins when it is enumerated; each enumeration reads on its own.
    /// </summary>
    /// <param name="topics">Names of topics, which need not exist yet; <c>*</c> stands for any characters, as in <c>orders.*</c>.</param>
    /// <param name="cancellationToken">Ends the enumeration with <see cref="OperationCanceledException"/>.</param>
    public IAsyncEnumerable<ConsumedRecord> SubscribeAsync(
        IReadOnlyList<string> topics, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(topics);
        if (topics.Count == 0 || topics.Any(string.IsNullOrEmpty))
        {
            throw new ArgumentException("Name at least one topic, and none that is empty.", nameof(topics));
        }

        return new LiveStream(_access, topics).ReadAsync(cancellationToken);
    }

    /// <summary>
    /// Joins a consumer group, whose members share the partitions of its topics. The consumer is made at once, and joins in the
    /// background: what goes wrong with that is thrown where records are read. The caller disposes it before the client.
    /// </summary>
    /// <param name="options">The group, the topics, and when offsets are committed.</param>
    public GroupConsumer JoinGroup(GroupConsumerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        ObjectDisposedException.ThrowIf(_access.Stopping.IsCancellationRequested, this);
        return new GroupConsumer(_access, options);
    }

    /// <summary>
    /// Joins a consumer group and gives each record to a handler, until cancelled: then it finishes what has begun, commits it, leaves
    /// the group and completes. Each record is handled at least once; its offset is committed after that.
    /// </summary>
    /// <remarks>
    /// The short form of <see cref="JoinGroup"/> and
    /// <see cref="GroupConsumer.ConsumeAsync(Func{ConsumedRecord, CancellationToken, Task}, HandlerOptions, CancellationToken)"/>, which
    /// have more settings.
    /// </remarks>
    /// <param name="group">The group's name.</param>
    /// <param name="topics">The topics, by their names; for patterns there is <see cref="GroupConsumerOptions.TopicPattern"/>.</param>
    /// <param name="handler">Handles a record; its token is cancelled when there is no use in going on.</param>
    /// <param name="options">How many handlers at a time, and what to do when they fail; default one for each partition.</param>
    /// <param name="cancellationToken">Ends the call in order: it completes, and does not throw.</param>
    /// <exception cref="HandlerFailedException">The handler failed on a record for good.</exception>
    /// <exception cref="ClusterLogException">The group cannot be joined, or records are gone that it had not read.</exception>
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
    /// The latest record of a key of a compacted topic, with all that was acknowledged before the call; null when the key
    /// has no record, or its latest one has no value, which deletes the key. The key's partition is that to which
    /// producers send it when no partition is given.
    /// </summary>
    /// <param name="topic">The topic, which was created with <c>cleanup=compact</c> or <c>compact,delete</c>.</param>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="ClusterLogException">There is no such topic, it is not compacted, or nobody answers in time.</exception>
    public Task<ConsumedRecord?> GetAsync(
        string topic, ReadOnlyMemory<byte> key, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(topic);
        return new KeyLookup(_access).GetAsync(topic, key, cancellationToken);
    }

    /// <summary>Closes all connections. Producers are to be disposed before.</summary>
    public async ValueTask DisposeAsync()
    {
        await _access.DisposeAsync().ConfigureAwait(false);
        await _requester.DisposeAsync().ConfigureAwait(false);
    }

    IProducer IClusterLogClient.CreateProducer(ProducerOptions? options) => CreateProducer(options);

    IGroupConsumer IClusterLogClient.JoinGroup(GroupConsumerOptions options) => JoinGroup(options);

    IWorker IClusterLogClient.OpenWorker(string subscription, WorkerOptions? options) => OpenWorker(subscription, options);
}
