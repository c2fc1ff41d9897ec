using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using ClusterLog.Client.Messages;

namespace ClusterLog.Client.Serializing;

/// <summary>Reads each value back, and refuses one that comes back different. Thread safe.</summary>
/// <param name="mustBeReadable">Otherwise an unreadable value passes: its consumers may use another type.</param>
internal sealed class VerifiedJson<T>(ISerializer<T> writer, Func<ReadOnlyMemory<byte>, T> read, bool mustBeReadable)
    : ISerializer<T>
{
    /// <summary>Whether the contract cannot tell that every value survives.</summary>
    public static bool IsUncertain(JsonTypeInfo contract) => IsUncertain(contract, []);

    public T Deserialize(ReadOnlyMemory<byte> bytes) => read(bytes);

    public void Serialize(T value, IBufferWriter<byte> output)
    {
        var bytes = Write(value);
        if (WriteCopy(value, bytes) is { } copy && !bytes.Span.SequenceEqual(copy.Span)
            && !IsKept(JsonNode.Parse(bytes.Span), JsonNode.Parse(Write(value).Span), JsonNode.Parse(copy.Span)))
        {
            throw new NotSupportedException(
                $"This {value!.GetType().Name} would not come back equal. "
                + "Give its properties setters, or [JsonIgnore].");
        }

        output.Write(bytes.Span);
    }

    private static bool IsUncertain(JsonTypeInfo contract, HashSet<Type> seen)
    {
        var type = contract.Type;
        if (contract.Kind == JsonTypeInfoKind.None || !seen.Add(type))
        {
            return false;
        }

        var members = contract.Properties.Where(static one => one.Get is not null).ToList();
        var isOwnCollection = contract.Kind != JsonTypeInfoKind.Object && TypeName.IsOfApplication(type);
        if (isOwnCollection || members.Exists(MayChange))
        {
            return true;
        }

        return members.Where(static one => one.CustomConverter is null).Select(static one => one.PropertyType)
            .Concat(contract.ElementType is { } element ? [element] : [])
            .Concat(contract.PolymorphismOptions?.DerivedTypes.Select(static one => one.DerivedType) ?? [])
            .Any(part => IsUncertain(contract.Options.GetTypeInfo(part), seen));
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The contract has kept the property.")]
    private static bool MayChange(JsonPropertyInfo member)
    {
        var hasLogic = member.AttributeProvider is PropertyInfo property && TypeMembers.HasSetterWithLogic(property);

        // An omitted member comes back with its initial value.
        return member.Set is null || hasLogic || StrictMembers.MayBeOmitted(member);
    }

    /// <summary>
    /// Whether the copy has each part that is the same in two writes of the original. A part that differs from itself,
    /// such as a property that reads the clock, proves nothing.
    /// </summary>
    private static bool IsKept(JsonNode? first, JsonNode? second, JsonNode? copy)
    {
        if (JsonNode.DeepEquals(first, second))
        {
            return JsonNode.DeepEquals(first, copy);
        }

        if (first is JsonObject members && second is JsonObject again)
        {
            return copy is JsonObject copied
                && members.Concat(copied).All(one => IsKept(members[one.Key], again[one.Key], copied[one.Key]));
        }

        if (first is JsonArray items && second is JsonArray same && items.Count == same.Count)
        {
            return copy is JsonArray copied && copied.Count == items.Count
                && Enumerable.Range(0, items.Count).All(i => IsKept(items[i], same[i], copied[i]));
        }

        return true;
    }

    private ReadOnlyMemory<byte>? WriteCopy(T value, ReadOnlyMemory<byte> bytes)
    {
        var isReadable = false;
        try
        {
            var copy = read(bytes);
            isReadable = true;
            return Write(copy);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            if (isReadable || mustBeReadable)
            {
                var message = $"No handler could read this {value!.GetType().Name}: {error.Message}";
                throw new NotSupportedException(message, error);
            }

            return null;
        }
    }

    private ReadOnlyMemory<byte> Write(T value)
    {
        var output = new ArrayBufferWriter<byte>();
        writer.Serialize(value, output);
        return output.WrittenMemory;
    }
}
