using System.Buffers;
using ClusterLog.Client.Abstractions;
using Confluent.Kafka;

namespace ClusterLog.Client.Confluent;

/// <summary>
/// Creates typed views of a producer that use Confluent's serializers. A view is thread safe and owns no resources. It
/// buffers records in the order of its calls, also while a serializer waits for the schema registry.
/// </summary>
public static class ConfluentProducers
{
    /// <summary>Returns a view that uses Confluent's serializers for keys and values.</summary>
    public static ITypedProducer<TKey, TValue> As<TKey, TValue>(
        this IProducer producer, IAsyncSerializer<TKey> keys, IAsyncSerializer<TValue> values)
    {
        ArgumentNullException.ThrowIfNull(producer);
        ArgumentNullException.ThrowIfNull(keys);
        ArgumentNullException.ThrowIfNull(values);
        return new ConfluentProducer<TKey, TValue>(producer, keys, values);
    }

    /// <summary>Returns a view whose keys use a plain serializer, such as <see cref="Serializers.Text"/>.</summary>
    public static ITypedProducer<TKey, TValue> As<TKey, TValue>(
        this IProducer producer, ISerializer<TKey> keys, IAsyncSerializer<TValue> values)
    {
        ArgumentNullException.ThrowIfNull(keys);
        return producer.As(new PlainSerializer<TKey>(keys), values);
    }

    private sealed class PlainSerializer<T>(ISerializer<T> serializer) : IAsyncSerializer<T>
    {
        public Task<byte[]> SerializeAsync(T data, SerializationContext context)
        {
            var output = new ArrayBufferWriter<byte>();
            serializer.Serialize(data, output);
            return Task.FromResult(output.WrittenSpan.ToArray());
        }
    }
}
