using System.Collections;
using System.Diagnostics.CodeAnalysis;
using MessagePack;
using MessagePack.Formatters;

namespace ClusterLog.Client.Serializing;

/// <summary>Refuses a collection, a string or a lazy null, which MessagePack would not read back whole.</summary>
[RequiresUnreferencedCode(Serializers.NeedsReflection)]
internal sealed class CheckedItems<T>(IMessagePackFormatter<T> inner) : IMessagePackFormatter<T>
{
    public static bool IsNeeded => typeof(T) == typeof(string[])
        || (typeof(T).IsAssignableTo(typeof(IEnumerable)) && !typeof(T).IsArray)
        || (typeof(T).IsGenericType && typeof(T).GetGenericTypeDefinition() == typeof(Lazy<>));

    public void Serialize(ref MessagePackWriter writer, T value, MessagePackSerializerOptions options)
    {
        if (value is string text)
        {
            _ = TextSerializer.Strict.GetByteCount(text);
        }
        else if (value is string?[] texts)
        {
            Array.ForEach(texts, static item => TextSerializer.Strict.GetByteCount(item ?? ""));
        }
        else if (value is not null and not IEnumerable && typeof(T).GetProperty("Value")!.GetValue(value) is null)
        {
            throw new NotSupportedException("A Lazy whose value is null would come back as null itself.");
        }
        else if (value is IEnumerable && TypeMembers.FindOwnMember(value) is { } lost)
        {
            throw new NotSupportedException(
                $"MessagePack stores only the items of {value.GetType().Name}, and would lose {lost}.");
        }

        inner.Serialize(ref writer, value, options);
    }

    public T Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options) =>
        inner.Deserialize(ref reader, options);
}
