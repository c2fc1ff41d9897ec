using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Serializing;

namespace ClusterLog.Client;

/// <summary>
/// A typed view of a <see cref="Producer"/>, created by
/// <see cref="Producer.As{TKey, TValue}(ISerializer{TKey}, ISerializer{TValue})"/>. It owns no resources, so any number
/// of views can share a producer; flush and dispose the underlying producer. Thread safe.
/// </summary>
/// <typeparam name="TKey">The key type. A null key produces a record without a key.</typeparam>
/// <typeparam name="TValue">
/// The value type. A null value is a tombstone, which deletes the key in a compacted topic.
/// </typeparam>
public sealed class TypedProducer<TKey, TValue> : ITypedProducer<TKey, TValue>
{
    private readonly Producer _producer;
    private readonly ISerializer<TKey> _keys;
    private readonly ISerializer<TValue> _values;

    internal TypedProducer(Producer producer, ISerializer<TKey> keys, ISerializer<TValue> values)
    {
        (_producer, _keys, _values) = (producer, keys, values);
    }

    /// <inheritdoc cref="EnqueueAsync(ProducerRecord, TKey, TValue, Action{DeliveryReport}, CancellationToken)"/>
    public ValueTask EnqueueAsync(
        string topic,
        TKey? key,
        TValue? value,
        Action<DeliveryReport>? onDelivery = null,
        CancellationToken cancellationToken = default) =>
        AcceptAsync(new ProducerRecord(topic), key, value, onDelivery, cancellationToken);

    /// <summary>Serializes the key and value and buffers the record; see <see cref="Producer.EnqueueAsync"/>.</summary>
    /// <param name="record">The topic and other record properties. Its own key and value are ignored.</param>
    public ValueTask EnqueueAsync(
        ProducerRecord record,
        TKey? key,
        TValue? value,
        Action<DeliveryReport>? onDelivery = null,
        CancellationToken cancellationToken = default) =>
        AcceptAsync(record, key, value, onDelivery, cancellationToken);

    /// <inheritdoc cref="ProduceAsync(ProducerRecord, TKey, TValue, CancellationToken)"/>
    public Task<DeliveryReport> ProduceAsync(
        string topic, TKey? key, TValue? value, CancellationToken cancellationToken = default) =>
        ProduceAsync(new ProducerRecord(topic), key, value, cancellationToken);

    /// <summary>
    /// Serializes the key and value, sends the record and waits for delivery; see <see cref="Producer.ProduceAsync"/>.
    /// </summary>
    /// <param name="record">The topic and other record properties. Its own key and value are ignored.</param>
    public async Task<DeliveryReport> ProduceAsync(
        ProducerRecord record, TKey? key, TValue? value, CancellationToken cancellationToken = default)
    {
        var delivery = new TaskCompletionSource<DeliveryReport>(TaskCreationOptions.RunContinuationsAsynchronously);
        await AcceptAsync(record, key, value, delivery, cancellationToken).ConfigureAwait(false);
        return await delivery.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    private ValueTask AcceptAsync(
        in ProducerRecord record, TKey? key, TValue? value, object? handler, CancellationToken cancellationToken)
    {
        var buffer = RecordBuffer.Take();
        var accepted = _producer.AcceptAsync(buffer.Write(record, key, _keys, value, _values), handler, cancellationToken);
        if (accepted.IsCompletedSuccessfully)
        {
            buffer.Return();
            return accepted;
        }

        return ReturnAfterAsync(accepted, buffer);
    }

    // The record has been copied, or is out of the line, when the call has ended, whatever came of it.
    private static async ValueTask ReturnAfterAsync(ValueTask accepted, RecordBuffer buffer)
    {
        await accepted.ConfigureAwait(false);
        buffer.Return();
    }
}
