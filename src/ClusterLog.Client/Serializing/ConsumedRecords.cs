using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text;
using ClusterLog.Client.Telemetry;

namespace ClusterLog.Client;

/// <summary>
/// Extension methods for consumed records: deserializing keys and values, reading headers as text, and continuing
/// traces.
/// </summary>
public static class ConsumedRecords
{
    /// <summary>
    /// Starts a span for processing a record, in the producer's trace. Dispose it when processing ends. Returns null if
    /// <see cref="ClientTelemetry.Name"/> has no listener.
    /// </summary>
    public static Activity? StartActivity(this ConsumedRecord record) => ClientTracing.IsOn ? ClientTracing.StartProcess(record) : null;

    /// <summary>
    /// Gets the value of the last header with this name, decoded as UTF-8. Returns null if there is no such header or
    /// its value is null.
    /// </summary>
    public static string? GetHeader(this ConsumedRecord record, string name)
    {
        for (var i = record.Headers.Count - 1; i >= 0; i--)
        {
            if (record.Headers[i].Name == name)
            {
                return record.Headers[i].Value is { } value ? Encoding.UTF8.GetString(value.Span) : null;
            }
        }

        return null;
    }

    /// <summary>Deserializes the record's key and value with <see cref="Serializers.Default"/>.</summary>
    [RequiresUnreferencedCode(Serializers.NeedsReflection)]
    [RequiresDynamicCode(Serializers.NeedsReflection)]
    public static TypedRecord<TKey, TValue> As<TKey, TValue>(this ConsumedRecord record) =>
        record.As(Serializers.Default<TKey>(), Serializers.Default<TValue>());

    /// <summary>
    /// Deserializes the record's key and value with the given serializers, whose exceptions propagate to the caller.
    /// </summary>
    public static TypedRecord<TKey, TValue> As<TKey, TValue>(
        this ConsumedRecord record, ISerializer<TKey> keys, ISerializer<TValue> values)
    {
        ArgumentNullException.ThrowIfNull(keys);
        ArgumentNullException.ThrowIfNull(values);
        return new(
            record,
            record.Key is { } key ? keys.Deserialize(key) : default,
            record.Value is { } value ? values.Deserialize(value) : default);
    }

    /// <summary>Deserializes each record's key and value with <see cref="Serializers.Default"/>.</summary>
    [RequiresUnreferencedCode(Serializers.NeedsReflection)]
    [RequiresDynamicCode(Serializers.NeedsReflection)]
    public static IAsyncEnumerable<TypedRecord<TKey, TValue>> As<TKey, TValue>(this IAsyncEnumerable<ConsumedRecord> records) =>
        records.As(Serializers.Default<TKey>(), Serializers.Default<TValue>());

    /// <summary>
    /// Deserializes each record's key and value with the given serializers. An exception from a serializer ends the
    /// enumeration. To continue past a malformed record, enumerate the raw records and deserialize each one.
    /// </summary>
    public static IAsyncEnumerable<TypedRecord<TKey, TValue>> As<TKey, TValue>(
        this IAsyncEnumerable<ConsumedRecord> records, ISerializer<TKey> keys, ISerializer<TValue> values)
    {
        ArgumentNullException.ThrowIfNull(records);
        ArgumentNullException.ThrowIfNull(keys);
        ArgumentNullException.ThrowIfNull(values);
        return ReadAsync(records, keys, values, CancellationToken.None);
    }

    private static async IAsyncEnumerable<TypedRecord<TKey, TValue>> ReadAsync<TKey, TValue>(
        IAsyncEnumerable<ConsumedRecord> records,
        ISerializer<TKey> keys,
        ISerializer<TValue> values,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var record in records.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            yield return record.As(keys, values);
        }
    }
}
