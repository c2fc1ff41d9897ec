using ClusterLog.Client.Abstractions;
using Confluent.Kafka;

namespace ClusterLog.Client.Confluent;

/// <summary>Serializes records asynchronously, and passes them to a producer in the order of the calls.</summary>
internal sealed class ConfluentProducer<TKey, TValue>(
    IProducer producer, IAsyncSerializer<TKey> keys, IAsyncSerializer<TValue> values) : ITypedProducer<TKey, TValue>
{
    // Completes when the latest call and all before it have passed their records on, or failed. It never faults.
    private Task _latest = Task.CompletedTask;

    public Task<DeliveryReport> ProduceAsync(
        string topic, TKey? key, TValue? value, CancellationToken cancellationToken = default) =>
        ProduceAsync(new ProducerRecord(topic), key, value, cancellationToken);

    public Task<DeliveryReport> ProduceAsync(
        ProducerRecord record, TKey? key, TValue? value, CancellationToken cancellationToken = default) =>
        SendInOrderAsync(record, key, value, next => producer.ProduceAsync(next, cancellationToken), cancellationToken)
            .Unwrap();

    public ValueTask EnqueueAsync(
        string topic,
        TKey? key,
        TValue? value,
        Action<DeliveryReport>? onDelivery = null,
        CancellationToken cancellationToken = default) =>
        EnqueueAsync(new ProducerRecord(topic), key, value, onDelivery, cancellationToken);

    public ValueTask EnqueueAsync(
        ProducerRecord record,
        TKey? key,
        TValue? value,
        Action<DeliveryReport>? onDelivery = null,
        CancellationToken cancellationToken = default)
    {
        return new(SendInOrderAsync(record, key, value, Enqueue, cancellationToken).Unwrap());

        Task Enqueue(ProducerRecord next) => producer.EnqueueAsync(next, onDelivery, cancellationToken).AsTask();
    }

    /// <summary>Returns the task of <paramref name="send"/>, which later calls do not wait for.</summary>
    private async Task<TTask> SendInOrderAsync<TTask>(
        ProducerRecord record,
        TKey? key,
        TValue? value,
        Func<ProducerRecord, TTask> send,
        CancellationToken cancellationToken)
    {
        var next = new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously);
        var previous = Interlocked.Exchange(ref _latest, next.Task.Unwrap());
        try
        {
            // Confluent's serializers take no token, and can wait long for an unreachable registry.
            var serialized = await SerializeAsync(record, key, value).WaitAsync(cancellationToken)
                .ConfigureAwait(false);
            await previous.WaitAsync(cancellationToken).ConfigureAwait(false);
            return send(serialized);
        }
        finally
        {
            // After a failure, the next call must still wait for the earlier ones.
            next.SetResult(previous);
        }
    }

    private async Task<ProducerRecord> SerializeAsync(ProducerRecord record, TKey? key, TValue? value)
    {
        record = await record.WithKeyAsync(key, keys).ConfigureAwait(false);
        return await record.WithValueAsync(value, values).ConfigureAwait(false);
    }
}
