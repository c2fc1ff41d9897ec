namespace ClusterLog.Client.Abstractions;

/// <summary>Sends records. Implemented by <see cref="Producer"/>; replace it with a mock in tests.</summary>
public interface IProducer : IAsyncDisposable
{
    /// <inheritdoc cref="Producer.ProduceAsync"/>
    Task<DeliveryReport> ProduceAsync(ProducerRecord record, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="Producer.EnqueueAsync"/>
    ValueTask EnqueueAsync(
        ProducerRecord record, Action<DeliveryReport>? onDelivery = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="Producer.FlushAsync"/>
    Task FlushAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="Producer.GetStatistics"/>
    ProducerStatistics GetStatistics();
}
