using System.Diagnostics.CodeAnalysis;
using ClusterLog.Client.Serializing;

namespace ClusterLog.Client.Spool;

/// <summary>
/// Adds typed records to a spool, with the name of their type. A null key produces a record without a key, and a null
/// value a tombstone.
/// </summary>
public static class TypedSpool
{
    /// <summary>Like <see cref="ProducerSpool.AppendAsync"/>, using <see cref="Serializers.Default"/>.</summary>
    [RequiresUnreferencedCode(Serializers.NeedsReflection)]
    [RequiresDynamicCode(Serializers.NeedsReflection)]
    public static ValueTask<long> AppendAsync<TKey, TValue>(
        this ProducerSpool spool,
        string topic,
        TKey? key,
        TValue? value,
        CancellationToken cancellationToken = default) =>
        spool.AppendAsync(
            new ProducerRecord(topic),
            key,
            value,
            Serializers.Default<TKey>(),
            Serializers.Default<TValue>(),
            cancellationToken);

    /// <summary>Like <see cref="ProducerSpool.AppendAsync"/>, using the given serializers.</summary>
    /// <param name="record">The topic and other record properties. Its own key and value are ignored.</param>
    public static ValueTask<long> AppendAsync<TKey, TValue>(
        this ProducerSpool spool,
        ProducerRecord record,
        TKey? key,
        TValue? value,
        ISerializer<TKey> keys,
        ISerializer<TValue> values,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(spool);
        ArgumentNullException.ThrowIfNull(keys);
        ArgumentNullException.ThrowIfNull(values);
        return spool.AppendAsync(new RecordBuffer().Write(record, key, keys, value, values), cancellationToken);
    }
}
