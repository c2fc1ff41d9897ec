using ClusterLog.Client.Abstractions;

namespace ClusterLog.Client.Registration;

/// <summary>
/// The container's client under its interface. A container disposes every registration, last resolved first, so a plain alias could
/// close the client before its producers have flushed.
/// </summary>
internal sealed class SharedClient(ClusterLogClient client) : IClusterLogClient
{
    public IProducer CreateProducer(ProducerOptions? options) => client.CreateProducer(options);

    public IGroupConsumer JoinGroup(GroupConsumerOptions options) => client.JoinGroup(options);

    public IWorker OpenWorker(string subscription, WorkerOptions? options) => client.OpenWorker(subscription, options);

    public IAsyncEnumerable<ConsumedRecord> ConsumeAsync(ConsumeOptions options, CancellationToken cancellationToken) =>
        client.ConsumeAsync(options, cancellationToken);

    public Task ConsumeAsync(
        string group,
        IReadOnlyList<string> topics,
        Func<ConsumedRecord, CancellationToken, Task> handler,
        HandlerOptions? options,
        CancellationToken cancellationToken) =>
        client.ConsumeAsync(group, topics, handler, options, cancellationToken);

    public IAsyncEnumerable<ConsumedRecord> SubscribeAsync(IReadOnlyList<string> topics, CancellationToken cancellationToken) =>
        client.SubscribeAsync(topics, cancellationToken);

    public Task<ConsumedRecord?> GetAsync(string topic, ReadOnlyMemory<byte> key, CancellationToken cancellationToken) =>
        client.GetAsync(topic, key, cancellationToken);

    public Task WorkAsync(
        string subscription,
        Func<LeasedRecord, CancellationToken, Task> handler,
        WorkerOptions? options,
        CancellationToken cancellationToken) =>
        client.WorkAsync(subscription, handler, options, cancellationToken);

    public Task<ConsumedRecord> RequestAsync(
        string topic, ReadOnlyMemory<byte> value, RequestOptions? options, CancellationToken cancellationToken) =>
        client.RequestAsync(topic, value, options, cancellationToken);

    public Task RespondAsync(
        string subscription,
        Func<LeasedRecord, CancellationToken, Task<ReadOnlyMemory<byte>>> handler,
        WorkerOptions? options,
        CancellationToken cancellationToken) =>
        client.RespondAsync(subscription, handler, options, cancellationToken);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
