using System.Runtime.CompilerServices;
using ClusterLog.Protocol.Schemas;
using Confluent.Kafka;

namespace ClusterLog.Client.Confluent;

/// <summary>
/// Converts records with Confluent's serializers and deserializers. They get the record's topic and headers, so every
/// subject name strategy and schema id strategy works. Their exceptions propagate to the caller.
/// </summary>
public static class ConfluentRecords
{
    /// <summary>Returns the record with a serialized key, and with the headers that the serializer adds.</summary>
    public static async ValueTask<ProducerRecord> WithKeyAsync<T>(
        this ProducerRecord record, T? key, IAsyncSerializer<T> serializer)
    {
        var (bytes, headers) = await SerializeAsync(record, MessageComponentType.Key, key, serializer)
            .ConfigureAwait(false);
        return record with { Key = bytes, Headers = headers };
    }

    /// <summary>
    /// Returns the record with a serialized value, and with the headers that the serializer adds. Null gives a
    /// tombstone. Pass the result to a producer, transaction, spool or outbox.
    /// </summary>
    public static async ValueTask<ProducerRecord> WithValueAsync<T>(
        this ProducerRecord record, T? value, IAsyncSerializer<T> serializer)
    {
        var (bytes, headers) = await SerializeAsync(record, MessageComponentType.Value, value, serializer)
            .ConfigureAwait(false);
        return record with { Value = bytes, Headers = headers };
    }

    /// <summary>Deserializes the record's key. Returns the type's default if it has none.</summary>
    public static ValueTask<T?> ReadKeyAsync<T>(this ConsumedRecord record, IAsyncDeserializer<T> deserializer) =>
        DeserializeAsync(record, MessageComponentType.Key, record.Key, deserializer);

    /// <summary>Deserializes the record's value. Returns the type's default for a tombstone.</summary>
    public static ValueTask<T?> ReadValueAsync<T>(this ConsumedRecord record, IAsyncDeserializer<T> deserializer) =>
        DeserializeAsync(record, MessageComponentType.Value, record.Value, deserializer);

    /// <summary>Deserializes each record's key and value. An exception ends the enumeration.</summary>
    public static IAsyncEnumerable<TypedRecord<TKey, TValue>> As<TKey, TValue>(
        this IAsyncEnumerable<ConsumedRecord> records, IAsyncDeserializer<TKey> keys, IAsyncDeserializer<TValue> values)
    {
        ArgumentNullException.ThrowIfNull(records);
        ArgumentNullException.ThrowIfNull(keys);
        ArgumentNullException.ThrowIfNull(values);
        return ReadAsync(records, record => record.ReadKeyAsync(keys), values, CancellationToken.None);
    }

    /// <summary>
    /// Deserializes each record's value, and its key with a plain serializer such as <see cref="Serializers.Text"/>.
    /// An exception ends the enumeration.
    /// </summary>
    public static IAsyncEnumerable<TypedRecord<TKey, TValue>> As<TKey, TValue>(
        this IAsyncEnumerable<ConsumedRecord> records, ISerializer<TKey> keys, IAsyncDeserializer<TValue> values)
    {
        ArgumentNullException.ThrowIfNull(records);
        ArgumentNullException.ThrowIfNull(keys);
        ArgumentNullException.ThrowIfNull(values);
        return ReadAsync<TKey, TValue>(
            records,
            record => new(record.Key is { } key ? keys.Deserialize(key) : default),
            values,
            CancellationToken.None);
    }

    private static async IAsyncEnumerable<TypedRecord<TKey, TValue>> ReadAsync<TKey, TValue>(
        IAsyncEnumerable<ConsumedRecord> records,
        Func<ConsumedRecord, ValueTask<TKey?>> readKey,
        IAsyncDeserializer<TValue> values,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var record in records.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            var key = await readKey(record).ConfigureAwait(false);
            yield return new(record, key, await record.ReadValueAsync(values).ConfigureAwait(false));
        }
    }

    private static async ValueTask<(ReadOnlyMemory<byte>?, IReadOnlyList<RecordHeader>?)> SerializeAsync<T>(
        ProducerRecord record, MessageComponentType component, T? data, IAsyncSerializer<T> serializer)
    {
        ArgumentNullException.ThrowIfNull(serializer);

        // Headers copied from a consumed record can name its schema, which readers would prefer to the new id.
        var idHeader = component == MessageComponentType.Key ? SchemaPayload.KeyHeader : SchemaPayload.ValueHeader;
        var headers = ToKafka(record.Headers ?? []);
        headers.Remove(idHeader);
        var bytes = data is null
            ? null
            : await serializer.SerializeAsync(data, new(component, record.Topic, headers)).ConfigureAwait(false);
        return (AsMemory(bytes), headers.Count == 0 ? null : [.. headers.Select(FromKafka)]);
    }

    private static async ValueTask<T?> DeserializeAsync<T>(
        ConsumedRecord record,
        MessageComponentType component,
        ReadOnlyMemory<byte>? data,
        IAsyncDeserializer<T> deserializer)
    {
        ArgumentNullException.ThrowIfNull(deserializer);
        if (data is not { } bytes)
        {
            return default;
        }

        var context = new SerializationContext(component, record.Topic, ToKafka(record.Headers));
        return await deserializer.DeserializeAsync(bytes, isNull: false, context).ConfigureAwait(false);
    }

    private static Headers ToKafka(IReadOnlyList<RecordHeader> headers)
    {
        var converted = new Headers();
        foreach (var header in headers)
        {
            converted.Add(header.Name, header.Value?.ToArray());
        }

        return converted;
    }

    private static RecordHeader FromKafka(IHeader header) => new(header.Key, AsMemory(header.GetValueBytes()));

    // The implicit conversion would turn a null array into an empty value.
    private static ReadOnlyMemory<byte>? AsMemory(byte[]? bytes) =>
        bytes is null ? default(ReadOnlyMemory<byte>?) : bytes.AsMemory();
}
