using ClusterLog.Client.Abstractions;

namespace ClusterLog.Client.Registration;

/// <summary>The container's producer under its interface. Like <see cref="SharedClient"/>, it leaves disposal to the original registration.</summary>
internal sealed class SharedProducer(Producer producer) : IProducer
{
    public Task<DeliveryReport> ProduceAsync(ProducerRecord record, CancellationToken cancellationToken) =>
        producer.ProduceAsync(record, cancellationToken);

    public ValueTask EnqueueAsync(ProducerRecord record, Action<DeliveryReport>? onDelivery, CancellationToken cancellationToken) =>
        producer.EnqueueAsync(record, onDelivery, cancellationToken);

    public Task FlushAsync(CancellationToken cancellationToken) => producer.FlushAsync(cancellationToken);

    public ProducerStatistics GetStatistics() => producer.GetStatistics();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
