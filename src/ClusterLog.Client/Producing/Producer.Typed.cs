using System.Diagnostics.CodeAnalysis;

namespace ClusterLog.Client;

public sealed partial class Producer
{
    /// <summary>
    /// Returns a typed view of this producer that uses <see cref="Serializers.Default"/>:
    /// <c>producer.As&lt;string, Order&gt;()</c>.
    /// </summary>
    [RequiresUnreferencedCode(Serializers.NeedsReflection)]
    [RequiresDynamicCode(Serializers.NeedsReflection)]
    public TypedProducer<TKey, TValue> As<TKey, TValue>() => As(Serializers.Default<TKey>(), Serializers.Default<TValue>());

    /// <summary>Returns a typed view of this producer that uses the given serializers.</summary>
    /// <param name="keys">Serializes the keys.</param>
    /// <param name="values">Serializes the values.</param>
    public TypedProducer<TKey, TValue> As<TKey, TValue>(ISerializer<TKey> keys, ISerializer<TValue> values)
    {
        ArgumentNullException.ThrowIfNull(keys);
        ArgumentNullException.ThrowIfNull(values);
        return new TypedProducer<TKey, TValue>(this, keys, values);
    }
}
