namespace ClusterLog.Client.Abstractions;

/// <summary>Produces and consumes records. Implemented by <see cref="ClusterLogClient"/>; replace it with a mock in tests.</summary>
public interface IClusterLogClient : IAsyncDisposable
{
    /// <inheritdoc cref="ClusterLogClient.CreateProducer"/>
    IProducer CreateProducer(ProducerOptions? options = null);

    /// <inheritdoc cref="ClusterLogClient.JoinGroup"/>
    IGroupConsumer JoinGroup(GroupConsumerOptions options);

    /// <inheritdoc cref="ClusterLogClient.OpenWorker"/>
    IWorker OpenWorker(string subscription, WorkerOptions? options = null);

    /// <inheritdoc cref="ClusterLogClient.ConsumeAsync(ConsumeOptions, CancellationToken)"/>
    IAsyncEnumerable<ConsumedRecord> ConsumeAsync(ConsumeOptions options, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ClusterLogClient.ConsumeAsync(string, IReadOnlyList{string}, Func{ConsumedRecord, CancellationToken, Task}, HandlerOptions, CancellationToken)"/>
    Task ConsumeAsync(
        string group,
        IReadOnlyList<string> topics,
        Func<ConsumedRecord, CancellationToken, Task> handler,
        HandlerOptions? options = null,
        CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ClusterLogClient.SubscribeAsync"/>
    IAsyncEnumerable<ConsumedRecord> SubscribeAsync(IReadOnlyList<string> topics, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ClusterLogClient.GetAsync"/>
    Task<ConsumedRecord?> GetAsync(string topic, ReadOnlyMemory<byte> key, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ClusterLogClient.WorkAsync"/>
    Task WorkAsync(
        string subscription,
        Func<LeasedRecord, CancellationToken, Task> handler,
        WorkerOptions? options = null,
        CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ClusterLogClient.RequestAsync(string, ReadOnlyMemory{byte}, RequestOptions, CancellationToken)"/>
    Task<ConsumedRecord> RequestAsync(
        string topic, ReadOnlyMemory<byte> value, RequestOptions? options = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ClusterLogClient.RespondAsync"/>
    Task RespondAsync(
        string subscription,
        Func<LeasedRecord, CancellationToken, Task<ReadOnlyMemory<byte>>> handler,
        WorkerOptions? options = null,
        CancellationToken cancellationToken = default);
}
