using System.Diagnostics.CodeAnalysis;
using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Serializing;
using ClusterLog.Client.Transactions;

namespace ClusterLog.Client;

/// <summary>
/// Adds typed records to a transaction. A null key produces a record without a key, and a null value a tombstone. If a
/// serializer throws, the transaction cannot commit.
/// </summary>
public static class TypedTransactions
{
    /// <summary>
    /// Serializes a record with <see cref="Serializers.Default"/> and buffers it; see
    /// <see cref="ITransaction.EnqueueAsync"/>.
    /// </summary>
    [RequiresUnreferencedCode(Serializers.NeedsReflection)]
    [RequiresDynamicCode(Serializers.NeedsReflection)]
    public static ValueTask EnqueueAsync<TKey, TValue>(
        this ITransaction transaction,
        string topic,
        TKey? key,
        TValue? value,
        CancellationToken cancellationToken = default) =>
        transaction.EnqueueAsync(new ProducerRecord(topic), key, value, cancellationToken);

    /// <summary>
    /// Serializes a record with <see cref="Serializers.Default"/> and buffers it; see
    /// <see cref="ITransaction.EnqueueAsync"/>.
    /// </summary>
    /// <param name="record">The topic and other record properties. Its own key and value are ignored.</param>
    [RequiresUnreferencedCode(Serializers.NeedsReflection)]
    [RequiresDynamicCode(Serializers.NeedsReflection)]
    public static ValueTask EnqueueAsync<TKey, TValue>(
        this ITransaction transaction,
        ProducerRecord record,
        TKey? key,
        TValue? value,
        CancellationToken cancellationToken = default) =>
        transaction.EnqueueAsync(
            record, key, value, Serializers.Default<TKey>(), Serializers.Default<TValue>(), cancellationToken);

    /// <summary>
    /// Serializes a record with the given serializers and buffers it; see
    /// <see cref="ITransaction.EnqueueAsync"/>.
    /// </summary>
    /// <param name="record">The topic and other record properties. Its own key and value are ignored.</param>
    public static ValueTask EnqueueAsync<TKey, TValue>(
        this ITransaction transaction,
        ProducerRecord record,
        TKey? key,
        TValue? value,
        ISerializer<TKey> keys,
        ISerializer<TValue> values,
        CancellationToken cancellationToken = default) =>
        transaction.EnqueueAsync(Serialize(transaction, record, key, value, keys, values), cancellationToken);

    /// <summary>
    /// Serializes a record with <see cref="Serializers.Default"/> and waits until it is stored; see
    /// <see cref="ITransaction.ProduceAsync"/>.
    /// </summary>
    [RequiresUnreferencedCode(Serializers.NeedsReflection)]
    [RequiresDynamicCode(Serializers.NeedsReflection)]
    public static Task<DeliveryReport> ProduceAsync<TKey, TValue>(
        this ITransaction transaction,
        string topic,
        TKey? key,
        TValue? value,
        CancellationToken cancellationToken = default) =>
        transaction.ProduceAsync(new ProducerRecord(topic), key, value, cancellationToken);

    /// <summary>
    /// Serializes a record with <see cref="Serializers.Default"/> and waits until it is stored; see
    /// <see cref="ITransaction.ProduceAsync"/>.
    /// </summary>
    /// <param name="record">The topic and other record properties. Its own key and value are ignored.</param>
    [RequiresUnreferencedCode(Serializers.NeedsReflection)]
    [RequiresDynamicCode(Serializers.NeedsReflection)]
    public static Task<DeliveryReport> ProduceAsync<TKey, TValue>(
        this ITransaction transaction,
        ProducerRecord record,
        TKey? key,
        TValue? value,
        CancellationToken cancellationToken = default) =>
        transaction.ProduceAsync(
            record, key, value, Serializers.Default<TKey>(), Serializers.Default<TValue>(), cancellationToken);

    /// <summary>
    /// Serializes a record with the given serializers and waits until it is stored; see
    /// <see cref="ITransaction.ProduceAsync"/>.
    /// </summary>
    /// <param name="record">The topic and other record properties. Its own key and value are ignored.</param>
    public static Task<DeliveryReport> ProduceAsync<TKey, TValue>(
        this ITransaction transaction,
        ProducerRecord record,
        TKey? key,
        TValue? value,
        ISerializer<TKey> keys,
        ISerializer<TValue> values,
        CancellationToken cancellationToken = default) =>
        transaction.ProduceAsync(Serialize(transaction, record, key, value, keys, values), cancellationToken);

    private static ProducerRecord Serialize<TKey, TValue>(
        ITransaction transaction,
        in ProducerRecord record,
        TKey? key,
        TValue? value,
        ISerializer<TKey> keys,
        ISerializer<TValue> values)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        ArgumentNullException.ThrowIfNull(keys);
        ArgumentNullException.ThrowIfNull(values);
        try
        {
            // Not the thread's reusable buffer: a mock keeps the records that it is given.
            return new RecordBuffer().Write(record, key, keys, value, values);
        }
        catch (Exception error)
        {
            (transaction as IFailableTransaction)?.Fail(error);
            throw;
        }
    }
}
