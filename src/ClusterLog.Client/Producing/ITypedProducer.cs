namespace ClusterLog.Client.Abstractions;

/// <summary>Sends typed records. Implemented by <see cref="TypedProducer{TKey, TValue}"/>; replace it with a mock in tests.</summary>
public interface ITypedProducer<TKey, TValue>
{
    /// <inheritdoc cref="TypedProducer{TKey, TValue}.ProduceAsync(string, TKey, TValue, CancellationToken)"/>
    Task<DeliveryReport> ProduceAsync(string topic, TKey? key, TValue? value, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="TypedProducer{TKey, TValue}.ProduceAsync(ProducerRecord, TKey, TValue, CancellationToken)"/>
    Task<DeliveryReport> ProduceAsync(ProducerRecord record, TKey? key, TValue? value, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="TypedProducer{TKey, TValue}.EnqueueAsync(string, TKey, TValue, Action{DeliveryReport}, CancellationToken)"/>
    ValueTask EnqueueAsync(
        string topic, TKey? key, TValue? value, Action<DeliveryReport>? onDelivery = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="TypedProducer{TKey, TValue}.EnqueueAsync(ProducerRecord, TKey, TValue, Action{DeliveryReport}, CancellationToken)"/>
    ValueTask EnqueueAsync(
        ProducerRecord record, TKey? key, TValue? value, Action<DeliveryReport>? onDelivery = null, CancellationToken cancellationToken = default);
}
